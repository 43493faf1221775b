name: swarm
about: "messages so close together that the leader put off its rounds, with a millisecond on the way"
seed: 89798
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
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 1.5s, duplicate: 0.18976065760093905}
log: {commit: 1ms, jitter: 1ms, lost: 0.017674605599420048, unknown: 0.1096398106700841}
faults: {loyal: 0.18935093601343467, lost_replies: 0.037456455224392095, limits: 8s, nonsense: 1}
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: sa, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: sa, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
heal: 1m0s
final:
  - {region: ap, key: "user=bob", steady: 31.505121834609277}
  - {region: eu, key: "user=bob", steady: 31.276043325965297}
  - {region: us, key: "user=bob", steady: 1.9340099610315686}
