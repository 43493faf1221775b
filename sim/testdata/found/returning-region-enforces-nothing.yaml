name: "random world"
about: "the check Payment counted the old rules of a returning region, which denies everything, as enforced"
seed: 190304849
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, standing_share: 0.9, on_disconnect: deny, burst: 2}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.1477142897957975, late: 0.03361155491869052, held: 0.3962737493652797}
log: {jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, resets: 10s, kills: 10s, limits: 8s, nonsense: 0.1}
features:
  - "drifting clocks"
  - "killed agents"
  - "late messages"
  - "on_disconnect: deny"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "removed regions"
  - "repeated messages"
  - "small limits in several regions"
  - "stores that lose data"
  - "temporary limits"
  - "two rates in a rule"
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 1.5], [10s, 1.5], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 0.5], [10s, 0.5], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.5], [10s, 0.5], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.1], [10s, 0.1], [10s, 8], [10.25s, 8]], every: 10.25s}
