name: swarm
about: "a lease of a fixed window before any region had rules, and an edit that made the first share larger"
seed: 22921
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
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 400ms, duplicate: 0.2553852906443618}
log: {jitter: 40ms, lost: 0.16567706851932681, unknown: 0.09341587157656611}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.654511311650773, outages: 10s, edits: 5s, nonsense: 0.5}
deadline: 20ms
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: deny}
