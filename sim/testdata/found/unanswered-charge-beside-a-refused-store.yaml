name: "random world"
about: "the checker took a read of a refused store for the use of an unanswered remote charge"
seed: 869001736
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: local}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 181, quota: {algorithm: fixed_window, align: epoch, standing_share: 1, on_store_failure: local, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 1ms, loss: 0.165299029112022, held: 0.6807449249612476}
log: {jitter: 40ms, unknown: 0.07328975009485712}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, resets: 20s}
prefetch: true
explore: true
features:
  - "an older cluster version that is upgraded"
  - "budgets"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "enforcement: per_region"
  - "failovers to lagging replicas"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: local"
  - "own rates"
  - "prefetching"
  - "sliding windows"
  - "stores that lose data"
  - "two agents in each region"
  - "waiting callers"
wake_after: 35s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
heal: 48s
final: []
