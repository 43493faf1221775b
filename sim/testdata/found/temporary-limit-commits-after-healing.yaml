name: swarm
about: "a temporary limit from before the healing, committed after it: the check expected none"
seed: 6451
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 20
        unit: second
        quota: {on_cold_start: admit, burst: 40, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 400ms, loss: 0.15826725496065155, late: 0.09209524206370122}
log: {commit: 1ms, jitter: 1ms, lost: 0.09824390500589744, unknown: 0.09940427687925597}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.5325515744843793, resets: 10s, outages: 10s, lost_replies: 0.0868948311150385, kills: 10s, steps: 15s, limits: 3s}
wake_after: 35s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: sa, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: sa, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
heal: 1m0s
final:
  - {region: eu, key: "user=bob", steady: 13.462593013818896}
