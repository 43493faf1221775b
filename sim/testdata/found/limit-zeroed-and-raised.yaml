name: swarm
about: "a limit that was lowered to nothing and raised again, while a region still used its part of the old one"
seed: 411537
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 40
        unit_multiplier: 15
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 1ms, loss: 0.018596178773459926, late: 0.08103875028198271}
log: {jitter: 300ms, lost: 0.08268972786270515, unknown: 0.1576440343964724}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.5665195302128632, partitions: 15s, resets: 10s, outages: 10s, lost_replies: 0.06464850297374085, steps: 15s, limits: 8s, nonsense: 0.5}
wake_after: 22s
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
