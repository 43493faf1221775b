name: "random world"
about: "a store lost some replies, and the leader approved the slots of a window that this store went on spending"
seed: 400010792
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 4}
network: {jitter: 80ms}
faults: {outages: 10s, lost_replies: 0.061318937594677325, nonsense: 0.5}
features:
  - "a single region"
  - "agents that renew every second"
  - "idle regions"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "sliding windows"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 5s
duration: 48s
load:
  - {points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
