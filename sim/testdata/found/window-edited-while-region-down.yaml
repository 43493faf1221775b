name: "random world"
about: "a fixed window was lowered and raised while a region was unavailable, and the pool had a token that the region had kept"
seed: 77200531
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, weights: {ap: 1, eu: 5}, on_disconnect: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 1ms, duplicate: 0.1011005495412089, late: 0.05703797399543345}
log: {commit: 5ms, jitter: 300ms, lost: 0.02777336044781158, unknown: 0.14507383167184507}
faults: {outages: 10s, frozen: 0.5, steps: 15s, limits: 3s, nonsense: 0.5}
features:
  - "a region that joins"
  - "clocks that are set"
  - "fixed windows"
  - "frozen clocks"
  - "idle regions"
  - "late messages"
  - "lost proposals"
  - "on_disconnect: deny"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "repeated messages"
  - "steady demand after the healing"
  - "store outages"
  - "temporary limits"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
events:
  - {at: 28s, do: join, region: eu}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.301818249124894}
  - {region: ap, key: "client=bob", steady: 0.8890292063199954}
  - {region: eu, key: "client=ann", steady: 0.863516222645041}
