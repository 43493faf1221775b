name: "random world"
about: "after one denial, a half-empty sliding window is divided by weights, and a light region keeps denying"
seed: 99200041
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 2, agents: 1}
  - {name: "r5", weight: 1, agents: 1}
  - {name: "r6", weight: 3, agents: 1}
network: {delay: 75ms, jitter: 2.5s, loss: 0.007282835972509094, late: 0.05347387353979724}
log: {jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.6089162905855952, partitions: 5s, kills: 10s, edits: 15s, limits: 3s, nonsense: 0.5}
features:
  - "agents that renew every second"
  - "customers at half of their limits"
  - "drifting clocks"
  - "edits of rules and weights"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "lowered rates"
  - "on_store_failure by default"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "refunds of rates"
  - "sliding windows"
  - "temporary limits"
  - "waiting callers"
wake_after: 35s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 10], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 10], afterwards: refund}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15], afterwards: refund}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15], afterwards: refund}
  - {region: "r5", key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: "r5", key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15], afterwards: refund}
  - {region: "r6", key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: "r6", key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 10], afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 20, quota: {algorithm: sliding_window_log, standing_share: 0.1}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 20, quota: {algorithm: sliding_window_log, standing_share: 0.2}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 20, quota: {algorithm: sliding_window_log, standing_share: 0.6}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.4}}}
heal: 48s
final:
  - {region: sa, key: "client=ann", steady: 0.26666666666666666}
  - {region: us, key: "client=ann", steady: 0.26666666666666666}
  - {region: eu, key: "client=ann", steady: 0.26666666666666666}
  - {region: "r6", key: "client=ann", steady: 0.26666666666666666}
  - {region: "r5", key: "client=ann", steady: 0.26666666666666666}
  - {region: sa, key: "client=bob", steady: 0.2222222222222222}
  - {region: "r5", key: "client=bob", steady: 0.2222222222222222}
  - {region: us, key: "client=bob", steady: 0.2222222222222222}
  - {region: ap, key: "client=bob", steady: 0.2222222222222222}
  - {region: eu, key: "client=bob", steady: 0.2222222222222222}
  - {region: "r6", key: "client=bob", steady: 0.2222222222222222}
