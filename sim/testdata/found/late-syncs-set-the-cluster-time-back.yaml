name: "random world"
about: "syncs that a partition had held up looked like slow clocks, and set the time of all agents back"
seed: 868002496
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: leaky_bucket, enforcement: local_first, on_store_failure: local_full, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 38, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 1.5s, loss: 0.058384719638693856, held: 0.3733823210502748}
log: {commit: 5ms, jitter: 40ms}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, resets: 20s, kills: 10s, steps: 15s, edits: 5s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "clocks that are set"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "killed agents"
  - "leaders with wrong clocks"
  - "leaky buckets"
  - "lost messages"
  - "lowered rates"
  - "on_store_failure: local_full"
  - "partitions"
  - "planners that talk nonsense"
  - "resets of budgets"
  - "stores that lose data"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 37s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: leaky_bucket, enforcement: local_first, on_store_failure: local_full, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 38, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: leaky_bucket, enforcement: local_first, on_store_failure: local_full, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 38, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: leaky_bucket, enforcement: local_first, on_store_failure: local_full, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 38, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: leaky_bucket, enforcement: local_first, on_store_failure: local_full, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: token_bucket, standing_share: 0.2, on_store_failure: local}}}
heal: 36s
final: []
