name: swarm
about: "a store that was lost with more slots than the region's share had when it came back"
seed: 800912
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 40
        unit_multiplier: 15
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {jitter: 2ms, late: 0.0866518609341268, held: 0.13799237518663554}
log: {jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.8221831250121749, partitions: 15s, resets: 10s, outages: 10s, lost_replies: 0.00024687020253097994, kills: 10s, steps: 15s, edits: 5s, limits: 3s, nonsense: 1}
wake_after: 35s
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: deny}
