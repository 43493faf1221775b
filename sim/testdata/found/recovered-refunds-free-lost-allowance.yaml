name: "random world"
about: "refunds free an allowance for further charges; Redis loses the charges, and copies recover the refunds"
seed: 352000934
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, on_disconnect: deny, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 400ms, loss: 0.2635509991646801, duplicate: 0.1492814811514181, late: 0.046092599986461424}
log: {jitter: 40ms, unknown: 0.0395064439613267}
faults: {elections: 8s, loyal: 0.8884273254794314, partitions: 5s, resets: 10s, lost_replies: 0.09208701427897265, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "callers with deadlines"
  - "costs: before and after"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "enforcement: local_first"
  - "late costs of budgets"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_disconnect: deny"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of budgets"
  - "stores that lose data"
  - "two agents in each region"
deadline: 20ms
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
heal: 48s
final: []
