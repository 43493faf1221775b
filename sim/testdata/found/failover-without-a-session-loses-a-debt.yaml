name: "random world"
about: "a failover kept no counters, and the auditor looked for the lost debt in the new store"
seed: 400020199
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.3, on_disconnect: hold, burst: 40, max_debt: 5, settle: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {jitter: 2.5s, loss: 0.10252825843067191, late: 0.030166150918255554}
log: {commit: 1ms, jitter: 300ms, lost: 0.196390353708931, unknown: 0.16289767890331097}
faults: {loyal: 0.7733431571612475, partitions: 5s, resets: 10s, steps: 15s, nonsense: 1}
features:
  - "agents that stop as planned"
  - "clocks that are set"
  - "failovers to lagging replicas"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "max_debt"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "settle"
  - "slow stores"
  - "stores that lose data"
  - "stores that pause"
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
