name: swarm
about: "shares that had woken in a session that the ledger had not ended yet: the check counted the pool as well"
seed: 801011
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 20
        unit: second
        quota: {burst: 40, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 2.5s, loss: 0.08198636744040284, held: 0.46349162080185013}
log: {commit: 1ms, unknown: 0.1369922305017127}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 5s, outages: 10s, kills: 10s, edits: 15s, nonsense: 1}
wake_after: 22s
settle: 0s
duration: 1m0s
load:
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 10
          unit: second
          quota: {burst: 20, standing_share: 0.3, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 10
          unit: second
          quota: {burst: 20, standing_share: 0.4, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 10
          unit: second
          quota: {burst: 20, standing_share: 0.3, on_store_failure: deny}
