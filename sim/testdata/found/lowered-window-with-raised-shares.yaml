name: "random world"
about: "an edit lowered a fixed window and raised its standing shares, and the pool had tokens that the regions had kept"
seed: 77100589
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 30/minute}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 400ms, loss: 0.02516201107868138, held: 0.877840527215452}
log: {jitter: 1ms, unknown: 0.0698268387368598}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, resets: 20s, kills: 10s, edits: 15s, nonsense: 0.5}
features:
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "fixed windows"
  - "killed agents"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure by default"
  - "overrides"
  - "planners that talk nonsense"
  - "stores that lose data"
  - "two agents in each region"
  - "waiting callers"
wake_after: 35s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, standing_share: 0.7}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, standing_share: 0.5}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.5}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, standing_share: 0.1}}}
heal: 48s
final: []
