name: "random world"
about: "a local-first region has not heard of a custom limit below the plan"
seed: 78108316
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.9, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 30/minute}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 1ms, jitter: 2ms}
log: {commit: 1ms}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, resets: 10s, kills: 10s, nonsense: 1}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "callers who send in a row"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "killed agents"
  - "local-first tariffs"
  - "merged accounts"
  - "on_store_failure: local_full"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "resets of rates"
  - "resets that are removed"
  - "stores that lose data"
  - "top-ups that are taken back"
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.2], [1s, 0.2], [1s, 5], [1.5s, 5]], every: 1.5s, cost: [1, 15], in_a_row: 10, pause: 50µs}
  - {region: ap, key: "guest=bob", points: [[0s, 0.16666666666666666], [1s, 0.16666666666666666], [1s, 4.166666666666667], [1.5s, 4.166666666666667]], every: 1.5s, in_a_row: 12, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.3333333333333333], [1s, 0.3333333333333333], [1s, 8.333333333333334], [1.5s, 8.333333333333334]], every: 1.5s, cost: [1, 15], in_a_row: 6, pause: 200µs}
  - {region: eu, key: "guest=bob", points: [[0s, 0.10526315789473684], [1s, 0.10526315789473684], [1s, 2.6315789473684212], [1.5s, 2.6315789473684212]], every: 1.5s, cost: [1, 3], in_a_row: 19, pause: 200µs}
heal: 48s
final: []
