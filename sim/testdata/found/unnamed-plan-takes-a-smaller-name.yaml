name: "random world"
seed: 733002711
about: "a denied request names only the limit of a larger plan, and the period shows that limit under the name of a smaller one"
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.3, cold_start_wait: 50ms}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.18935402958519912, late: 0.019755581193192418, held: 0.37085488834856106}
log: {commit: 1ms, jitter: 1ms, lost: 0.10811258013881969}
faults: {elections: 30s, loyal: 0.09389029343713173, partitions: 15s, resets: 10s, lost_replies: 0.04771996190081639, edits: 5s, limits: 3s}
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "an older cluster version that is upgraded"
  - "callers who send in a row"
  - "changes of plan"
  - "cold_start_wait"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "elections"
  - "failovers to lagging replicas"
  - "fixed windows"
  - "holds of a few seconds"
  - "late messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "partitions"
  - "planners that wish at random for customers"
  - "prepaid budgets"
  - "raised rates"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "resets of rates"
  - "resets that are removed"
  - "settlement marks that can be lost"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.3333333333333333], [15s, 0.3333333333333333], [15s, 8.333333333333334], [17s, 8.333333333333334]], every: 17s, in_a_row: 6, pause: 800µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.6666666666666666], [15s, 0.6666666666666666], [15s, 16.666666666666668], [17s, 16.666666666666668]], every: 17s, in_a_row: 3, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.15384615384615385], [15s, 0.15384615384615385], [15s, 3.8461538461538463], [17s, 3.8461538461538463]], every: 17s, cost: [1, 15], in_a_row: 13, pause: 400µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.18181818181818182], [15s, 0.18181818181818182], [15s, 4.545454545454546], [17s, 4.545454545454546]], every: 17s, cost: [1, 3], in_a_row: 11, pause: 6.4ms}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.7, cold_start_wait: 50ms}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 120, quota: {algorithm: fixed_window, standing_share: 0.7, cold_start_wait: 50ms}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.3, cold_start_wait: 50ms}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 120, quota: {algorithm: fixed_window, standing_share: 0.2, cold_start_wait: 50ms}}}
heal: 48s
final: []
