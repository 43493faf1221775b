name: "random world"
about: "the leader ruled out a call that was older than StrayLife, and the store then ran it"
seed: 85204389
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40, max_debt: 20, settle: true}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 600, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 60/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.049001601822115645}
log: {commit: 1ms, jitter: 40ms, lost: 0.03464245983713739, unknown: 0.05161321317286101}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, partitions: 15s}
company: true
explore: true
features:
  - "a company"
  - "anchors"
  - "budgets"
  - "crowds that share a rate"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "erasures"
  - "imported balances"
  - "late costs of budgets"
  - "lost proposals"
  - "max_debt"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "planners that wish at random"
  - "plans with one counter"
  - "probes of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "repeated messages"
  - "settle"
  - "slow stores"
  - "top-ups"
wake_after: 22s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
heal: 48s
final: []
