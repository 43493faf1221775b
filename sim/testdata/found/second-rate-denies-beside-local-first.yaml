name: "random world"
about: "the second rate of a rule denies; the checker blamed the first, which is local-first and has room"
seed: 130501716
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: allow, burst: 600}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 5/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 124/day}
  - {domain: api, descriptor: {user: eve}, override: 248/day, name: "user=eve-6"}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms}
log: {commit: 1ms}
prefetch: true
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "costs: before and after"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of what a meter counts"
  - "enforcement: local_first"
  - "late costs of budgets"
  - "local-first budgets"
  - "no faults"
  - "on_store_failure: allow"
  - "overrides"
  - "overrides of budgets"
  - "prefetching"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "routine edits beside bystanders"
  - "settlement marks that can be lost"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "two rates in a rule"
wake_after: 35s
settle: 10s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s, cost: [1, 2]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
heal: 48s
final: []
