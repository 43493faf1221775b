name: "random world"
about: "a leader whose clock was ahead dated an erasure"
seed: 85203809
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 2.5s, duplicate: 0.13977223141811068}
log: {commit: 5ms, jitter: 1ms, lost: 0.01422253313832691, unknown: 0.06472839362264604}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, resets: 10s, lost_replies: 0.043259958520397226, kills: 10s, limits: 8s, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "budgets"
  - "changes of plan"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "enforcement: local_first"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "killed agents"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "meters"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
wake_after: 35s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
heal: 48s
final: []
