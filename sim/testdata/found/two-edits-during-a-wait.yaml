name: "random world"
about: "the rules changed twice while a request waited, and its agent took the healthy store for unavailable"
seed: 252001281
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, on_disconnect: deny, burst: 40}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 77, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 77, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 231, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 77, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 77, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 40/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 77/day}
  - {domain: api, descriptor: {user: eve}, override: 154/day, name: "user=eve-9"}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms}
log: {commit: 1ms}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "costs: before and after"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "enforcement: per_region"
  - "idle regions"
  - "local-first budgets"
  - "meters"
  - "no faults"
  - "on_cold_start: admit"
  - "on_disconnect: deny"
  - "on_store_failure: local"
  - "overrides"
  - "overrides of budgets"
  - "plans with one counter"
  - "probes of budgets"
  - "refunds of budgets"
  - "resets of budgets"
  - "routine edits beside bystanders"
  - "two agents in each region"
  - "two rates in a rule"
wake_after: 22s
settle: 10s
duration: 49s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
events:
  - {at: 16s, do: join, region: us}
heal: 48s
final: []
