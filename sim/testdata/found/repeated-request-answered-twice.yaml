name: swarm
about: "a repeated request: the region stored the first answer, and the leader counted from the second"
seed: 47166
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
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 2.5s, loss: 0.03349589006467977, duplicate: 0.21842295853024526, late: 0.08050790308769429}
log: {commit: 1ms, jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, nonsense: 0.5}
wake_after: 22s
settle: 0s
duration: 1m0s
load:
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
