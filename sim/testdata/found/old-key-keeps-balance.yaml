name: "random world"
about: "a region with old rules gets a balance under a former key, which has no account and is not retired again"
seed: 200000089
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 5/minute}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 1.5s, loss: 0.2140967218929901, duplicate: 0.15740868760377205}
log: {commit: 5ms, jitter: 1ms, unknown: 0.12044202629719958}
faults: {elections: 30s, steps: 15s, nonsense: 0.5}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "clients that give up or crash"
  - "clocks that are set"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of what a meter counts"
  - "edits that strand accounts"
  - "elections"
  - "imported balances"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "overrides"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements of rates"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3], afterwards: settle}
heal: 48s
final: []
