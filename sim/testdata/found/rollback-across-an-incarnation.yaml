name: "random world"
about: "lines were rolled back to a replica from an earlier incarnation, and the simulated store trusted them"
seed: 350002106
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 2, quota: {algorithm: leaky_bucket, on_store_failure: deny, standing_share: 0, burst: 2}}, {name: second, unit: second, requests_per_unit: 5}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 95, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 95, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 95, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 30/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, loss: 0.00172908621268332, duplicate: 0.1242279360410791}
log: {commit: 5ms, lost: 0.08492558733628222}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, partitions: 5s, resets: 20s, outages: 10s, steps: 15s, nonsense: 0.005}
explore: true
features:
  - "budgets"
  - "clocks that are set"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "leaders with wrong clocks"
  - "leaky buckets"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: deny"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "probes of budgets"
  - "repeated messages"
  - "restores of a backup"
  - "slow stores"
  - "small limits in several regions"
  - "store outages"
  - "stores that lose data"
  - "stores that pause"
  - "two rates in a rule"
  - "two small limits in a rule"
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.06666666666666667], [10s, 0.06666666666666667], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.3333333333333333], [10s, 0.3333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 1], [10s, 1], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.3333333333333333], [10s, 0.3333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=ann", points: [[0s, 0.3333333333333333], [10s, 0.3333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 1], [10s, 1], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
heal: 48s
final: []
