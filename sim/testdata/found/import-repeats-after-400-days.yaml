name: "random world"
about: "an import counts again over 400 days after its record was removed, which the checker does not expect"
seed: 78104733
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 85, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: deny}}}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 20ms, loss: 0.04136348361740265, duplicate: 0.054333430848929595}
log: {commit: 1ms, jitter: 40ms}
faults: {elections: 3s, loyal: 0.4240603688506662, resets: 10s, outages: 10s}
company: true
explore: true
features:
  - "a company"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "changes of plan"
  - "crowds that share a rate"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "edits of a tariff"
  - "elections"
  - "erasures"
  - "fixed windows"
  - "imported balances"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "merged accounts"
  - "meters"
  - "on_store_failure by default"
  - "own rates"
  - "planners that wish at random"
  - "prepaid budgets"
  - "refunds of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "restores of a backup"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "top-ups"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 35s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.02598945075758685}
  - {region: ap, key: "client=bob", steady: 0.4768735893719676}
  - {region: eu, key: "client=ann", steady: 0.04487866541361255}
  - {region: eu, key: "client=bob", steady: 0.61596972080754}
