name: "random world"
about: "a region that has not reached a restored cluster spends the allowance that the lost one has granted"
seed: 683412189
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.1}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {loss: 0.101882268580448, duplicate: 0.27166598434242334, late: 0.01930869126549848, held: 0.5473040811176907}
log: {commit: 1ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, partitions: 5s, steps: 15s, edits: 15s, limits: 8s}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "changes of plan"
  - "clocks that are set"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "elections"
  - "erasures"
  - "fixed windows"
  - "idle regions"
  - "imported balances"
  - "late messages"
  - "lost messages"
  - "lowered rates"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: local"
  - "partitions"
  - "removed records"
  - "repeated messages"
  - "resets of customers"
  - "restores of a backup"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "temporary limits"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.1}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.6}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.1}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.1}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.14835759426763717}
  - {region: eu, key: "client=ann", steady: 0.6208760709633698}
  - {region: sa, key: "client=ann", steady: 0.46869186295358056}
