name: "random world"
about: "an agent ended before its region had its first allowances"
seed: 85202737
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 63, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 63, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 189, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 75ms, jitter: 1.5s, loss: 0.1581573942076704, late: 0.07775571936672272}
log: {jitter: 300ms, lost: 0.11104383154370048, unknown: 0.1436739120081691}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.5309131477728216, partitions: 5s, edits: 15s, limits: 8s, nonsense: 1}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: local_first"
  - "late messages"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "raised rates"
  - "rates that are removed and come back"
  - "slow stores"
  - "temporary limits"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 80}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 80}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 63, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 44, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 63, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 189, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 63, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 63, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 189, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
heal: 48s
final: []
