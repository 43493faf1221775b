name: "random world"
about: "the planner recalled full buckets again and again for tokens that a new region had room for, and so kept that region from its new weight"
seed: 381001467
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: local_first, burst: 600}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 33, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 33, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 33, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 75ms}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "costs: before and after"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "enforcement: local_first"
  - "idle regions"
  - "late costs of budgets"
  - "meters"
  - "no faults"
  - "on_store_failure by default"
  - "prefetching"
  - "refunds of budgets"
  - "refunds of rates"
  - "routine edits beside bystanders"
wake_after: 22s
settle: 10s
duration: 49s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2], afterwards: refund}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2], afterwards: refund}
events:
  - {at: 14s, do: join, region: us}
heal: 48s
final: []
