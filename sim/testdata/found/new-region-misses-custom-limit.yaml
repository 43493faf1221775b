name: "random world"
about: "a region that has never reported admits a local-first budget from memory, although the customer's limit is 0"
seed: 190301532
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: deny, burst: 600}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {jitter: 1.5s, loss: 0.2980773364622456, held: 0.856514748205644}
log: {commit: 5ms, unknown: 0.0826592864070419}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s}
prefetch: true
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "anchors"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers at half of their limits"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "enforcement: local_first"
  - "imported balances"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: deny"
  - "partitions"
  - "prefetching"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "settlements of rates"
  - "silent customers with low limits"
  - "top-ups"
  - "top-ups that are taken back"
wake_after: 22s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 40], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 300}
  - {region: eu, key: "client=bob", steady: 300}
