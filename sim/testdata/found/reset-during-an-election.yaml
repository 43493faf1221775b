name: "random world"
about: "a budget is reset before a region has found the new leader, and the checker takes that for a healthy cluster"
seed: 181100164
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, burst: 40, on_cold_start: admit}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 131, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 131, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 131, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {delay: 1ms}
log: {commit: 5ms}
clocks: {drift_ppm: 4900}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "budgets"
  - "changes of plan"
  - "costs: before and after"
  - "crowds that share a rate"
  - "customers at half of their limits"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "local-first budgets"
  - "merged accounts"
  - "no faults"
  - "on_cold_start: admit"
  - "on_store_failure: local"
  - "removed records"
  - "renewals"
  - "resets of budgets"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "top-ups that are taken back"
wake_after: 22s
settle: 10s
duration: 1m8s
served_from: 0s
load:
  - {region: us, key: "client=ann", steady: 0.16666666666666666}
  - {region: ap, key: "client=ann", steady: 0.16666666666666666}
  - {region: sa, key: "client=ann", steady: 0.16666666666666666}
  - {region: eu, key: "client=bob", steady: 0.125}
  - {region: us, key: "client=bob", steady: 0.125}
  - {region: sa, key: "client=bob", steady: 0.125}
  - {region: ap, key: "client=bob", steady: 0.125}
heal: 48s
final: []
