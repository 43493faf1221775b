name: "random world"
about: "a cost is denied because its allowance is late, and the dialect counts it"
seed: 883001256
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 31, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 31, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 31, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
    - {key: budget_unset, rate_limit: {unit: day, requests_per_unit: 31, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}, dialect: envoyproxy}
    - {key: meter_unset, rate_limit: {unit: day, quota: {meter: true}}, dialect: envoyproxy}
    - {key: rate_unset, rate_limit: {unit: second, requests_per_unit: 20, quota: {burst: 60}}, dialect: envoyproxy}
    - {key: budget_before, rate_limit: {unit: day, requests_per_unit: 31, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: before}}, dialect: envoyproxy}
    - {key: meter_before, rate_limit: {unit: day, quota: {meter: true, costs: before}}, dialect: envoyproxy}
    - {key: rate_before, rate_limit: {unit: second, requests_per_unit: 20, quota: {burst: 60, costs: before}}, dialect: envoyproxy}
    - {key: budget_after, rate_limit: {unit: day, requests_per_unit: 31, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: after}}, dialect: envoyproxy}
    - {key: meter_after, rate_limit: {unit: day, quota: {meter: true, costs: after}}, dialect: envoyproxy}
    - {key: rate_after, rate_limit: {unit: second, requests_per_unit: 20, quota: {burst: 60, costs: after}}, dialect: envoyproxy}
    - {key: backend_name, value: east, descriptors: [{key: model_name_override, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}, quota_mode: true, dialect: envoyproxy, descriptors: [{key: budget_unset, rate_limit: {unit: day, requests_per_unit: 31, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}, quota_mode: true, dialect: envoyproxy}, {key: meter_unset, rate_limit: {unit: day, quota: {meter: true}}, quota_mode: true, dialect: envoyproxy}]}]}
    - {key: backend_name, value: west, descriptors: [{key: model_name_override, descriptors: [{key: budget_unset, rate_limit: {unit: day, requests_per_unit: 62, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}, quota_mode: true, dialect: envoyproxy}, {key: rate_unset, rate_limit: {unit: second, requests_per_unit: 20, quota: {burst: 60}}, quota_mode: true, dialect: envoyproxy}]}]}
    - {key: backend_name, value: trial, descriptors: [{key: model_name_override, descriptors: [{key: budget_unset, rate_limit: {unit: day, requests_per_unit: 31, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}, quota_mode: true, shadow_mode: true, dialect: envoyproxy}]}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms}
log: {commit: 5ms}
clocks: {drift_ppm: 4900}
explore: true
features:
  - "budgets"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers at half of their limits"
  - "days that pass at once"
  - "drifting clocks"
  - "gateways"
  - "gateways in the envoyproxy dialect"
  - "gateways with a fallback in shadow mode"
  - "gateways with quota groups"
  - "idle regions"
  - "meters"
  - "no faults"
  - "on_store_failure: local_full"
  - "probes of budgets"
  - "two agents in each region"
wake_after: 22s
settle: 10s
duration: 49s
served_from: 0s
load:
  - {region: eu, key: "client=ann", steady: 3.3333333333333335}
  - {region: us, key: "client=ann", steady: 3.3333333333333335}
  - {region: ap, key: "client=ann", steady: 3.3333333333333335}
  - {region: us, key: "client=bob", steady: 5}
  - {region: ap, key: "client=bob", steady: 5}
heal: 48s
final: []
