name: "random world"
about: "after a restore, a region still has tokens of a fixed window from the lost cluster"
seed: 91000031
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 2.5s, loss: 0.2698357315554272, late: 0.015861412050354774, held: 0.33509053770939357}
log: {jitter: 40ms, lost: 0.10585051028556756, unknown: 0.0011571143011315011}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.7530138667603793, steps: 15s, nonsense: 1}
features:
  - "callers with deadlines"
  - "clocks that are set"
  - "drifting clocks"
  - "fixed windows"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "restores of a backup"
  - "slow stores"
  - "stores that pause"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
deadline: 20ms
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
heal: 48s
final: []
