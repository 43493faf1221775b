name: "random world"
about: "agents spend prefetched tokens whose charge a lagging replica lacks, on top of its full bucket"
seed: 805640775
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, enforcement: per_region, burst: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 100/second}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, loss: 0.011565151042542465, duplicate: 0.16651730403303375, late: 0.010149544398111866, held: 0.4348705145044487}
log: {commit: 5ms, lost: 0.0004994480290077874}
faults: {elections: 30s, resets: 10s, limits: 8s}
prefetch: true
features:
  - "elections"
  - "enforcement: per_region"
  - "failovers to lagging replicas"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "overrides"
  - "own rates"
  - "prefetching"
  - "repeated messages"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "waiting callers"
wake_after: 35s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
heal: 48s
final: []
