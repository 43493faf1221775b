name: "random world"
about: "a refund after a restore returns a token of a fixed window"
seed: 78108477
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {jitter: 1.5s, loss: 0.12904565212836175, duplicate: 0.2869110306470947, held: 0.495199512623279}
log: {commit: 5ms}
clocks: {drift_ppm: 4900}
faults: {steps: 15s, nonsense: 1}
features:
  - "agents that renew every second"
  - "clocks that are set"
  - "customers at half of their limits"
  - "drifting clocks"
  - "fixed windows"
  - "lost messages"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "refunds of rates"
  - "removed regions"
  - "repeated messages"
  - "restores of a backup"
wake_after: 22s
settle: 0s
duration: 6m48s
served_from: 5m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, afterwards: refund}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3], afterwards: refund}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
heal: 48s
final:
  - {region: us, key: "client=ann", steady: 0.25}
  - {region: eu, key: "client=ann", steady: 0.25}
  - {region: ap, key: "client=bob", steady: 0.5}
