name: "random world"
about: "the auditor billed an undated charge under the plan of a later entry in its batch"
seed: 190304102
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.3, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 30/minute}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 80ms}
log: {commit: 1ms, jitter: 40ms, unknown: 0.10052608994295952}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.8468079674721127, partitions: 15s, limits: 3s, nonsense: 0.5}
cluster_version: 6
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "an older cluster version that is upgraded"
  - "callers who send in a row"
  - "changes of plan"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "erasures"
  - "imported balances"
  - "lost proposals"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: local"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random for customers"
  - "prepaid budgets"
  - "refunds of rates"
  - "refunds without a reservation"
  - "renewals"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "stalls of stores with two agents"
  - "temporary limits"
  - "top-ups"
  - "two agents in each region"
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.14285714285714285], [5s, 0.14285714285714285], [5s, 3.5714285714285716], [5.5s, 3.5714285714285716]], every: 5.5s, cost: [1, 3], in_a_row: 14, pause: 6.4ms}
  - {region: ap, key: "guest=bob", points: [[0s, 0.2], [5s, 0.2], [5s, 5], [5.5s, 5]], every: 5.5s, cost: [1, 40], afterwards: refund, in_a_row: 10, pause: 50µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.13333333333333333], [5s, 0.13333333333333333], [5s, 3.3333333333333335], [5.5s, 3.3333333333333335]], every: 5.5s, in_a_row: 15, pause: 400µs}
  - {region: eu, key: "guest=bob", points: [[0s, 0.3333333333333333], [5s, 0.3333333333333333], [5s, 8.333333333333334], [5.5s, 8.333333333333334]], every: 5.5s, cost: [1, 40], afterwards: refund, in_a_row: 6, pause: 50µs}
  - {region: us, key: "client=ann", points: [[0s, 0.16666666666666666], [5s, 0.16666666666666666], [5s, 4.166666666666667], [5.5s, 4.166666666666667]], every: 5.5s, cost: [1, 15], in_a_row: 12, pause: 6.4ms}
  - {region: us, key: "guest=bob", points: [[0s, 0.13333333333333333], [5s, 0.13333333333333333], [5s, 3.3333333333333335], [5.5s, 3.3333333333333335]], every: 5.5s, cost: [1, 40], afterwards: refund, in_a_row: 15, pause: 3.2ms}
heal: 48s
final: []
