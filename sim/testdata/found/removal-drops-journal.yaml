name: "random world"
about: "a removal dropped the journal that would have ruled out a call"
seed: 85200564
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: per_region, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 158, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 400ms, held: 0.4095007948100733}
log: {jitter: 1ms, unknown: 0.16943054606758537}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, lost_replies: 0.0820748364430434, steps: 15s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "callers with deadlines"
  - "clocks that are set"
  - "days that pass at once"
  - "drifting clocks"
  - "enforcement: per_region"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "removed regions"
  - "resets of budgets"
  - "slow stores"
  - "stores that pause"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
deadline: 20ms
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
heal: 48s
final: []
