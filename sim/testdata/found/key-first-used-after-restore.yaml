name: "random world"
about: "a region returned after a restore and an edit, and the auditor forgot that for a key that was first used later"
seed: 77300524
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.9}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 1.5s, loss: 0.09472875585107371, late: 0.08786074501337815, held: 0.9589291500320176}
log: {commit: 5ms, jitter: 40ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.102793789437298, partitions: 15s, outages: 10s, edits: 5s, limits: 8s, nonsense: 1}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "late costs of budgets"
  - "late messages"
  - "lost messages"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prefetching"
  - "restores of a backup"
  - "sliding windows"
  - "slow stores"
  - "store outages"
  - "stores that pause"
  - "temporary limits"
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.2}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 288, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.6}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny}}}
heal: 48s
final: []
