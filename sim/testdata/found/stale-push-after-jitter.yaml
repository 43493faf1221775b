name: swarm
about: "a configuration pushed to a life of the store that was over, late by seconds of jitter"
seed: 35510
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 20
        unit: minute
        quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 2.5s, loss: 0.021352831501331247, duplicate: 0.03721803942288937, late: 0.063815382278912, held: 0.2400837332288056}
log: {jitter: 1ms, lost: 0.03986485446658594}
clocks: {drift_ppm: 4900}
faults: {resets: 10s, edits: 15s, nonsense: 1}
settle: 0s
duration: 1m0s
load:
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: deny}
