name: swarm
about: "a lease with the new slots of a standing share, which rules without that share had overtaken"
seed: 49452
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
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {jitter: 1.5s, held: 0.792024583384484}
log: {commit: 5ms, jitter: 300ms}
faults: {lost_replies: 0.047322691807214726, edits: 5s, limits: 3s}
wake_after: 22s
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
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
          quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny}
