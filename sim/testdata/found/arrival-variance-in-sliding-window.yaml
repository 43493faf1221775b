name: swarm
about: "regions with modest demand in a sliding window, and a greedy one: the check forgot that arrivals vary"
seed: 57923
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 200
        unit_multiplier: 1
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 75ms, jitter: 2ms, loss: 0.2784959296125729, late: 0.010527924164231673}
log: {commit: 1ms, jitter: 1ms, lost: 0.11753309582851156}
faults: {elections: 30s, lost_replies: 0.009104771598491202, nonsense: 0.5}
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: us, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 243.45758336338298}
  - {region: ap, key: "user=bob", steady: 276.71202916203026}
  - {region: eu, key: "user=ann", steady: 192.07826145164245}
  - {region: eu, key: "user=bob", steady: 76.46848955233799}
  - {region: us, key: "user=ann", steady: 7.663850821602658}
  - {region: us, key: "user=bob", steady: 58.48523858680741}
