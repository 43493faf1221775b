name: "random world"
about: "a region that had missed an edit woke with its old share, which another one still had"
seed: 500350
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 600, max_debt: 20}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {loss: 0.15506329023354773, duplicate: 0.03405057772835377}
log: {commit: 1ms, jitter: 1ms, unknown: 0.03724021382379805}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, resets: 20s, limits: 3s, nonsense: 1}
prefetch: true
features:
  - "callers who send in a row"
  - "drifting clocks"
  - "elections"
  - "idle regions"
  - "lost messages"
  - "lost proposals"
  - "max_debt"
  - "on_store_failure by default"
  - "own rates"
  - "planners that talk nonsense"
  - "prefetching"
  - "repeated messages"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 0.15384615384615385], [15s, 0.15384615384615385], [15s, 23.076923076923077], [15.5s, 23.076923076923077]], every: 15.5s, cost: [1, 2], in_a_row: 13, pause: 3.2ms}
