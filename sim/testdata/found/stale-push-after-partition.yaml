name: swarm
about: "a configuration pushed to a life of the store that was over, held back by a cut"
seed: 25912
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 200
        unit_multiplier: 4
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 400ms, duplicate: 0.28465993557558533, late: 0.08100192570867105, held: 0.6520938315856202}
log: {jitter: 40ms, lost: 0.09035860599001466}
faults: {loyal: 0.96536458650229, partitions: 15s, resets: 10s, edits: 5s, limits: 8s, nonsense: 1}
wake_after: 22s
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 200
          unit_multiplier: 4
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.8, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 200
          unit_multiplier: 4
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 200
          unit_multiplier: 4
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny}
