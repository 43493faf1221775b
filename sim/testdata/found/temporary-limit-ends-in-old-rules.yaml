# generated from seed 866000311 at commit 008181bbeb9c
name: "random world"
about: "a temporary limit ended in a lagging region's configuration, and the checker took that region to know a newer, lower limit"
seed: 866000311
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: deny, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 1ms, loss: 0.03156755225549162, duplicate: 0.2635627403507249, held: 0.5518824663934925}
log: {commit: 1ms, jitter: 1ms, lost: 0.02666340053165699, unknown: 0.021754785004844138}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, resets: 10s, steps: 15s, limits: 3s, nonsense: 1}
features:
  - "agents that renew every second"
  - "clocks that are set"
  - "drifting clocks"
  - "enforcement: local_first"
  - "failovers to lagging replicas"
  - "lost messages"
  - "lost proposals"
  - "on_cold_start: admit"
  - "on_store_failure: deny"
  - "partitions"
  - "planners that talk nonsense"
  - "removed regions"
  - "repeated messages"
  - "slow stores"
  - "stores that lose data"
  - "stores that pause"
  - "temporary limits"
  - "temporary limits that expire"
  - "two agents in each region"
settle: 5s
duration: 28s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
