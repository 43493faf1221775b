name: swarm
about: "a request that was planned again when the window in which it came was over"
seed: 21406
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 5
        unit: minute
        quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 1, agents: 1}
network: {delay: 1ms, late: 0.029221112351471012, held: 0.41116277715137806}
log: {commit: 1ms, jitter: 1ms, lost: 0.07899194375449921, unknown: 0.19102169340040406}
faults: {elections: 3s, resets: 10s, edits: 5s, nonsense: 0.5}
wake_after: 35s
deadline: 20ms
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: sa, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: sa, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 5
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 5
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 5
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: deny}
