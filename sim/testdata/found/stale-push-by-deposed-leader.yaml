name: swarm
about: "a configuration pushed to a life of the store that was over, by a leader that was deposed"
seed: 21230
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 20
        unit: second
        quota: {burst: 40, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {late: 0.08213193207066553}
log: {commit: 5ms, lost: 0.12716323513809527, unknown: 0.0007747808234841003}
faults: {elections: 3s, partitions: 5s, resets: 10s, steps: 15s, edits: 15s}
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {burst: 40, standing_share: 0, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {burst: 40, standing_share: 0.4, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {burst: 40, standing_share: 0.1, on_store_failure: deny}
