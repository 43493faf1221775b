name: "random world"
about: "a refund waited for its own charge for days, while the checker gave it a later one"
seed: 500814
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: allow, standing_share: 0.9, cold_start_wait: 0s}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 166, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: local}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.02909521758910045, held: 0.5410080540176208}
log: {jitter: 300ms, lost: 0.11134580982871359}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.08839504635517637, partitions: 15s, resets: 20s, lost_replies: 0.05121941336091851, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "cold_start_wait"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "meters"
  - "on_store_failure: allow"
  - "partitions"
  - "planners that talk nonsense"
  - "refunds of budgets"
  - "sliding windows"
  - "stores that lose data"
  - "two agents in each region"
  - "waiting callers"
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
heal: 48s
final: []
