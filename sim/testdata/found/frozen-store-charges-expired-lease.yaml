name: "random world"
about: "a store whose clock had stood still was charged from a lease that no longer counted"
seed: 2002718
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0, cold_start_wait: 2s, burst: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 80ms}
log: {commit: 1ms}
clocks: {drift_ppm: 4900}
faults: {resets: 10s, outages: 10s, frozen: 0.5, lost_replies: 0.017214012260960098, kills: 10s, limits: 8s, nonsense: 1}
prefetch: true
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "anchors"
  - "changes of plan"
  - "cold_start_wait"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "erasures"
  - "frozen clocks"
  - "imported balances"
  - "killed agents"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "prefetching"
  - "prepaid budgets"
  - "removed records"
  - "resets of customers"
  - "slow stores"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "stores that pause"
  - "temporary limits"
  - "top-ups"
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 94.01555632699687}
  - {region: ap, key: "client=bob", steady: 32.135747341951095}
  - {region: eu, key: "client=ann", steady: 43.38621947555307}
  - {region: eu, key: "client=bob", steady: 88.16550435339582}
