name: "random world"
about: "Paid: the checker expects no charge of a rate in a decision without the store, although another bucket has paid"
seed: 190300709
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 114, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 75ms, jitter: 80ms, late: 0.08763248493609499}
log: {jitter: 300ms, unknown: 0.1228750177078968}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that stop as planned"
  - "budgets"
  - "changes of plan"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "elections"
  - "fixed windows"
  - "imported balances"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "probes of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements of rates"
  - "silent customers with low limits"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that pause"
  - "top-ups"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.25204151867376035}
  - {region: ap, key: "client=bob", steady: 0.38292170990767027}
  - {region: eu, key: "client=ann", steady: 0.26349173426082717}
  - {region: eu, key: "client=bob", steady: 0.0027773800079349265}
