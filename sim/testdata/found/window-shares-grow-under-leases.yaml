name: swarm
about: "shares of a fixed window that grew under leases, and a limit that was lowered and raised around their release"
seed: 54352
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 60
        unit: minute
        quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, loss: 0.09014153635516459, duplicate: 0.07992896096974642, held: 0.501081904096382}
log: {commit: 5ms, jitter: 40ms}
faults: {loyal: 0.7239357995897379, partitions: 15s, resets: 20s, edits: 5s, limits: 3s, nonsense: 1}
wake_after: 35s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 30
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 60
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 30
          unit: minute
          quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 40.811582254063254}
  - {region: ap, key: "user=bob", steady: 20.117317161325445}
  - {region: eu, key: "user=ann", steady: 1.9743229936495155}
  - {region: eu, key: "user=bob", steady: 39.191844184993094}
  - {region: us, key: "user=ann", steady: 39.308335298799676}
  - {region: us, key: "user=bob", steady: 12.508261704545456}
