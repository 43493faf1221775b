name: "random world"
about: "a cost is denied because the allowance of a quota group is late, and the dialect counts it"
seed: 883000926
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 25, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
    - {key: budget_unset, rate_limit: {unit: month, requests_per_unit: 25, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}, dialect: envoyproxy}
    - {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}, dialect: envoyproxy}
    - {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: token_bucket}}, dialect: envoyproxy}
    - {key: budget_before, rate_limit: {unit: month, requests_per_unit: 25, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: before}}, dialect: envoyproxy}
    - {key: meter_before, rate_limit: {unit: month, quota: {meter: true, costs: before}}, dialect: envoyproxy}
    - {key: rate_before, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: token_bucket, costs: before}}, dialect: envoyproxy}
    - {key: budget_after, rate_limit: {unit: month, requests_per_unit: 25, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: after}}, dialect: envoyproxy}
    - {key: meter_after, rate_limit: {unit: month, quota: {meter: true, costs: after}}, dialect: envoyproxy}
    - {key: rate_after, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: token_bucket, costs: after}}, dialect: envoyproxy}
    - {key: backend_name, value: east, descriptors: [{key: model_name_override, rate_limit: {unit: month, requests_per_unit: 75, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}, quota_mode: true, dialect: envoyproxy, descriptors: [{key: budget_unset, rate_limit: {unit: month, requests_per_unit: 25, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}, quota_mode: true, dialect: envoyproxy}, {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}, quota_mode: true, dialect: envoyproxy}]}]}
    - {key: backend_name, value: west, descriptors: [{key: model_name_override, descriptors: [{key: budget_unset, rate_limit: {unit: month, requests_per_unit: 50, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}, quota_mode: true, dialect: envoyproxy}, {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: token_bucket}}, quota_mode: true, dialect: envoyproxy}]}]}
    - {key: backend_name, value: trial, descriptors: [{key: model_name_override, descriptors: [{key: budget_unset, rate_limit: {unit: month, requests_per_unit: 25, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}, quota_mode: true, shadow_mode: true, dialect: envoyproxy}]}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 5/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 25/month}
  - {domain: api, descriptor: {user: eve}, override: 50/month, name: "user=eve-5"}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 80ms}
log: {commit: 5ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.6106082422461552, resets: 20s, steps: 15s, limits: 3s, nonsense: 1}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "clocks that are set"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "enforcement: local_first"
  - "gateways"
  - "gateways in the envoyproxy dialect"
  - "gateways with a fallback in shadow mode"
  - "gateways with quota groups"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "on_store_failure by default"
  - "overrides"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "refunds of rates"
  - "restores of a backup"
  - "stores that lose data"
  - "temporary limits"
  - "temporary limits that expire"
wake_after: 22s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: refund}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: refund}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: refund}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
heal: 48s
final: []
