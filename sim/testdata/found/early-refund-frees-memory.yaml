name: "random world"
about: "a deferred settlement refunds a rate limit in memory, which the checker does not hear of"
seed: 170100717
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 75ms, duplicate: 0.20539744969169596, held: 0.35565886797149737}
log: {commit: 1ms, jitter: 40ms}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, lost_replies: 0.035678220332287694, nonsense: 1}
prefetch: true
company: true
features:
  - "a company"
  - "anchors"
  - "callers with deadlines"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "local-first tariffs"
  - "lost replies of stores"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "own rates"
  - "planners that talk nonsense"
  - "prefetching"
  - "prepaid budgets"
  - "refunds of rates"
  - "refunds without a reservation"
  - "removed records"
  - "repeated messages"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "top-ups"
  - "two agents in each region"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 1m8s
load:
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, afterwards: refund}
heal: 48s
final: []
