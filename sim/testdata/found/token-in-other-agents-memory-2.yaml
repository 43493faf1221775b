name: "random world"
about: "the checker blamed a denial on a token in another agent's memory"
seed: 85303890
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 206, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first}}}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {jitter: 1.5s, duplicate: 0.047121832890752814, held: 0.8283319070358869}
log: {jitter: 300ms, lost: 0.07205082029609793}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, resets: 20s, outages: 10s, lost_replies: 0.012410722840770105, nonsense: 1}
explore: true
features:
  - "agents that stop as planned"
  - "budgets"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "local-first budgets"
  - "lost proposals"
  - "lost replies of stores"
  - "meters"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of budgets"
  - "sliding windows"
  - "slow stores"
  - "store outages"
  - "stores that lose data"
  - "two agents in each region"
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
heal: 48s
final: []
