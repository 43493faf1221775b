name: "random world"
about: "the checker did not read the events of an upgrade, and a month had passed by the next entry"
seed: 381002391
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 5, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0, burst: 5}}, {name: second, unit: second, requests_per_unit: 5}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, held: 0.5997297219258305}
log: {jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, resets: 10s, lost_replies: 0.03290565911393913, steps: 15s, edits: 15s, limits: 3s, nonsense: 0.1}
prefetch: true
cluster_version: 5
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "an older cluster version that is upgraded"
  - "changes of algorithm"
  - "changes of plan"
  - "clients that give up or crash"
  - "clocks that are set"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "elections"
  - "erasures"
  - "idle regions"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "prefetching"
  - "prepaid budgets"
  - "refunds of rates"
  - "refunds without a reservation"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "settlements of rates"
  - "silent customers with low limits"
  - "small limits in several regions"
  - "stores that lose data"
  - "temporary limits"
  - "top-ups that are taken back"
  - "two small limits in a rule"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.8333333333333334], [10s, 0.8333333333333334], [10s, 20], [10.25s, 20]], every: 10.25s, afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 0.8333333333333334], [10s, 0.8333333333333334], [10s, 20], [10.25s, 20]], every: 10.25s, afterwards: settle}
  - {region: us, key: "client=ann", points: [[0s, 0.8333333333333334], [10s, 0.8333333333333334], [10s, 20], [10.25s, 20]], every: 10.25s, afterwards: settle}
  - {region: us, key: "client=bob", points: [[0s, 0.16666666666666669], [10s, 0.16666666666666669], [10s, 20], [10.25s, 20]], every: 10.25s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.2}}, {name: second, unit: second, requests_per_unit: 5}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 5, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.5, burst: 5}}, {name: second, unit: second, requests_per_unit: 5}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.4}}, {name: second, unit: second, requests_per_unit: 5}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.8}}, {name: second, unit: second, requests_per_unit: 5}]}
heal: 48s
final: []
