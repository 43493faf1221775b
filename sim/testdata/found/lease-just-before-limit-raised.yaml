name: swarm
about: "a region that had spent its part of an old limit and got a lease, just before the limit was raised again"
seed: 12230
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
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 1.5s, loss: 0.0945254827488997, duplicate: 0.18107711857125866, held: 0.234086120386092}
log: {commit: 5ms, jitter: 1ms, unknown: 0.025335843245381295}
faults: {elections: 30s, loyal: 0.6730398797229918, partitions: 5s, outages: 10s, kills: 10s, limits: 8s, nonsense: 1}
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 31.566198003335003}
  - {region: ap, key: "user=bob", steady: 29.485781399199507}
  - {region: eu, key: "user=ann", steady: 32.177208483849604}
  - {region: eu, key: "user=bob", steady: 29.64752135471661}
