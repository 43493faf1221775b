name: "random world"
about: "an unpaid hit was dated by its request's arrival, before the store's timeout, so it was waived that much too early"
seed: 943
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {jitter: 80ms, loss: 0.030008461198025606, duplicate: 0.28039642321091457, late: 0.05476459593059849}
log: {commit: 5ms, jitter: 300ms, lost: 0.09461849540168077}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 5s, resets: 20s, lost_replies: 0.08902837405826948, nonsense: 0.5}
features:
  - "agents that stop as planned"
  - "drifting clocks"
  - "elections"
  - "idle regions"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "repeated messages"
  - "settlements of rates"
  - "sliding windows"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that lose data"
  - "stores that pause"
wake_after: 35s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, afterwards: settle}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3], afterwards: settle}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: settle}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 381.1246377885289}
  - {region: ap, key: "client=bob", steady: 31.169484885999708}
  - {region: eu, key: "client=ann", steady: 381.49942472129703}
  - {region: us, key: "client=bob", steady: 242.24759633302318}
  - {region: sa, key: "client=bob", steady: 85.9797342076969}
