name: "random world"
about: "A request waits for a paused store, and is admitted from memory. Its slot of the sliding window is free one window after its arrival."
seed: 146
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 7}
network: {delay: 75ms}
faults: {outages: 10s, lost_replies: 0.09144085825871696, nonsense: 0.5}
features:
  - "a single region"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "sliding windows"
  - "slow stores"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 355.62509915485293}
  - {region: ap, key: "client=bob", steady: 392.50654702873743}
