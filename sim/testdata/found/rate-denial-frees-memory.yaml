name: "random world"
about: "a rate limit denies beside an empty store, and the next request spends what that one had charged in memory"
seed: 200000278
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local_full, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 20/hour}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 80ms, loss: 0.029725715647730598, late: 0.04198661506908136, held: 0.6523734869507708}
log: {jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.9354343121869706, outages: 10s, frozen: 0.5}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "callers with deadlines"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of what a meter counts"
  - "elections"
  - "enforcement: local_first"
  - "erasures"
  - "frozen clocks"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost messages"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: local_full"
  - "overrides"
  - "own rates"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements of rates"
  - "silent customers with low limits"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
deadline: 20ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3], afterwards: settle}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, afterwards: settle}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15], afterwards: settle}
  - {region: us, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 25.42115733587151}
  - {region: ap, key: "guest=bob", steady: 16.259170156882675}
  - {region: eu, key: "client=ann", steady: 37.68728773360123}
  - {region: eu, key: "guest=bob", steady: 39.570515831869045}
  - {region: us, key: "client=ann", steady: 5.723372127959658}
  - {region: us, key: "guest=bob", steady: 36.40720726870414}
