name: swarm
about: "a lease that covered its share until that grew, in a session whose shares had yet to wake"
seed: 60413
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 4
        unit: second
        quota: {on_cold_start: admit, max_debt: 20, burst: 40, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 1.5s, loss: 0.23172998704349707, held: 0.5153003669517017}
log: {jitter: 40ms, unknown: 0.07471992687498892}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, partitions: 5s, lost_replies: 0.09725665492944016, edits: 15s, nonsense: 0.5}
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3], afterwards: refund}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, afterwards: refund}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3], afterwards: refund}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15], afterwards: refund}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15], afterwards: refund}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 2
          unit: second
          quota: {on_cold_start: admit, max_debt: 20, burst: 20, standing_share: 0.1, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 2
          unit: second
          quota: {on_cold_start: admit, max_debt: 20, burst: 20, standing_share: 0, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 2
          unit: second
          quota: {on_cold_start: admit, max_debt: 20, burst: 20, standing_share: 0.2, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 4.867842816357909, afterwards: refund}
  - {region: us, key: "user=ann", steady: 1.700189313387905, afterwards: refund}
  - {region: us, key: "user=bob", steady: 0.8877230097551827, afterwards: refund}
