name: "random world"
about: "huge costs fill a flush, so the usage of another key waits for the next"
seed: 883000331
rules: |
  domain: api
  quota_groups: false
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, burst: 40, max_debt: 5}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 189, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}}
    - {key: budget_unset, rate_limit: {unit: month, requests_per_unit: 189, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}}
    - {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}}
    - {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window}}}
    - {key: budget_before, rate_limit: {unit: month, requests_per_unit: 189, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny, costs: before}}}
    - {key: meter_before, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
    - {key: rate_before, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window, costs: before}}}
    - {key: budget_after, rate_limit: {unit: month, requests_per_unit: 189, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny, costs: after}}}
    - {key: meter_after, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: rate_after, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window, costs: after}}}
    - {key: backend_name, value: east, descriptors: [{key: model_name_override, rate_limit: {unit: month, requests_per_unit: 567, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}, quota_mode: true, descriptors: [{key: budget_unset, rate_limit: {unit: month, requests_per_unit: 189, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}, quota_mode: true}, {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}, quota_mode: true}]}]}
    - {key: backend_name, value: west, descriptors: [{key: model_name_override, descriptors: [{key: budget_unset, rate_limit: {unit: month, requests_per_unit: 378, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}, quota_mode: true}, {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window}}, quota_mode: true}]}]}
    - {key: backend_name, value: trial, descriptors: [{key: model_name_override, descriptors: [{key: budget_unset, rate_limit: {unit: month, requests_per_unit: 189, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}, quota_mode: true, shadow_mode: true}]}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 1.5s, loss: 0.056438263204627054, late: 0.08571911890556075}
log: {commit: 5ms, unknown: 0.13905225699994478}
clocks: {drift_ppm: 4900}
faults: {resets: 20s, outages: 10s, frozen: 0.5, lost_replies: 0.09725742738172245, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "a plan with overage"
  - "anchors"
  - "budgets"
  - "costs of billions"
  - "crowds that share a rate"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "erasures"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "frozen clocks"
  - "gateways"
  - "gateways that send probes and late costs"
  - "gateways whose quota groups are turned off"
  - "gateways with a fallback in shadow mode"
  - "gateways with quota groups"
  - "imported balances"
  - "late costs of budgets"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "max_debt"
  - "merged accounts"
  - "on_store_failure: deny"
  - "periods of 10^14"
  - "planners that talk nonsense"
  - "refunds of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "store outages"
  - "stores that lose data"
  - "top-ups that are taken back"
  - "two agents in each region"
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
heal: 48s
final: []
