name: "random world"
about: "slots left a region without a surrender and returned as a credit, and a window's tally took each credit for new tokens"
seed: 400012086
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 3}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.011813833691588315}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 1}
features:
  - "a single region"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "repeated messages"
  - "sliding windows"
  - "slow stores"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
  - "waiting callers"
wake_after: 35s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 18.68030571830611}
  - {region: ap, key: "client=bob", steady: 13.696661501720445}
