name: "random world"
about: "the name of a reset that a restore had lost got a full share with each edit"
seed: 5505
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.9, cold_start_wait: 50ms, burst: 40, max_debt: 60, settle: false}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 2ms, held: 0.04558668652331144}
log: {commit: 1ms, jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, outages: 10s, limits: 3s}
features:
  - "cold_start_wait"
  - "drifting clocks"
  - "elections"
  - "max_debt"
  - "on_store_failure by default"
  - "resets of rates"
  - "restores of a backup"
  - "settle"
  - "steady demand after the healing"
  - "store outages"
  - "temporary limits"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 17.349450227413385}
  - {region: ap, key: "client=bob", steady: 31.373012125186655}
  - {region: eu, key: "client=ann", steady: 14.923692677207395}
  - {region: eu, key: "client=bob", steady: 12.138228716876696}
  - {region: us, key: "client=ann", steady: 22.147971520306513}
  - {region: us, key: "client=bob", steady: 32.040951648818044}
