name: "random world"
about: "a period without dates got them and closed in one step, and the auditor left it out of the invoices"
seed: 77101430
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, on_store_failure: deny, standing_share: 0.3, burst: 40, shape: true}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 125, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {jitter: 1.5s, late: 0.05559912151293658, held: 0.37328578069737073}
log: {jitter: 40ms, lost: 0.09738330833547613, unknown: 0.09457587570019127}
clocks: {drift_ppm: 4900}
faults: {lost_replies: 0.054280103306932316}
company: true
explore: true
features:
  - "a company"
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "erasures"
  - "imported balances"
  - "late costs of budgets"
  - "late messages"
  - "leaders with wrong clocks"
  - "leaky buckets"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: deny"
  - "planners that wish at random"
  - "removed records"
  - "renewals"
  - "resets of budgets"
  - "resets of customers"
  - "steady demand after the healing"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.5621967093296165}
  - {region: ap, key: "client=bob", steady: 14.005366834846713}
  - {region: eu, key: "client=ann", steady: 33.10237476387393}
  - {region: eu, key: "client=bob", steady: 25.193183999146353}
  - {region: us, key: "client=ann", steady: 21.47183220234463}
  - {region: us, key: "client=bob", steady: 0.9941598045716526}
