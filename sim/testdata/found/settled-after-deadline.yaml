name: "random world"
about: "a simulated client settled a reservation whose answer came after its deadline"
seed: 120100666
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.9}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, loss: 0.10129097519176024, duplicate: 0.11981142822891955, held: 0.7902912634734942}
log: {commit: 5ms, jitter: 40ms}
faults: {loyal: 0.46192205832311195, resets: 20s, lost_replies: 0.031793161920540894, steps: 15s, nonsense: 0.5}
prefetch: true
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "callers with deadlines"
  - "clients that give up or crash"
  - "clocks that are set"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of what a meter counts"
  - "edits that strand accounts"
  - "local-first tariffs"
  - "lost messages"
  - "lost replies of stores"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "prefetching"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "sliding windows"
  - "slow stores"
  - "stores that lose data"
  - "stores that pause"
  - "top-ups that are taken back"
wake_after: 35s
deadline: 20ms
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
heal: 48s
final: []
