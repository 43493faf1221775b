# generated from seed 571000126 at commit 24d6f5e53afa
name: "random world"
about: "a new tally began from a level that an earlier outage's approvals had lowered, and ran out within its first window"
seed: 571000126
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 11}
network: {delay: 75ms, jitter: 80ms}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 0.5}
features:
  - "a single region"
  - "failovers to complete replicas"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "sliding windows"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
  - "up to twelve agents in a region"
wake_after: 35s
settle: 0s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
