# generated from seed 871000805 at commit 5a8c5734
name: "random world"
about: "two refunds overtook their charges in an outage of the store, and expired while the log stalled for more than a day"
seed: 871000805
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.3, cold_start_wait: 0s, on_disconnect: allow, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 78, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 78, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 234, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 30/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 80ms, held: 0.5245167143929663}
log: {commit: 1ms, lost: 0.1454986716350366, unknown: 0.01878350427954352}
faults: {elections: 30s, outages: 10s, lost_replies: 0.09173864137813763, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "budgets"
  - "callers who send in a row"
  - "cold_start_wait"
  - "costs of billions"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "elections"
  - "idle regions"
  - "imported balances"
  - "late costs of budgets"
  - "lost proposals"
  - "lost replies of stores"
  - "no faults that lose charges"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "overrides"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "planners that wish at random for customers"
  - "plans with one counter"
  - "prepaid budgets"
  - "probes of budgets"
  - "refunds of budgets"
  - "renewals"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "guest=bob", points: [[0s, 0.25], [15s, 0.25], [15s, 6.25], [15.5s, 6.25]], every: 15.5s, cost: [1, 15], in_a_row: 8, pause: 1.6ms}
  - {region: us, key: "guest=bob", points: [[0s, 0.14285714285714285], [15s, 0.14285714285714285], [15s, 3.5714285714285716], [15.5s, 3.5714285714285716]], every: 15.5s, cost: [1, 15], in_a_row: 14, pause: 6.4ms}
heal: 48s
final: []
