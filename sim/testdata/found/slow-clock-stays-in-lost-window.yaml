# generated from seed 450002942 at commit f506aaf7e966
name: "random world"
about: "a slow clock stayed in a fixed window whose tokens a fault had lost, and the checker expected it to serve"
seed: 450002942
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.3, weights: {ap: 1, eu: 5}}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 168, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 5/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 168/day}
  - {domain: api, descriptor: {user: eve}, override: 336/day, name: "user=eve-5"}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 1.5s, loss: 0.23940962920105688, held: 0.1475645075233598}
log: {commit: 5ms, jitter: 300ms, lost: 0.12317562714203929}
faults: {elections: 3s, loyal: 0.41657649511428285, lost_replies: 0.025307375205425378, steps: 15s}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "budgets"
  - "changes of plan"
  - "clients that give up or crash"
  - "clocks that are set"
  - "customers at half of their limits"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "elections"
  - "erasures"
  - "fixed windows"
  - "imported balances"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure: allow"
  - "overrides"
  - "overrides of budgets"
  - "planners that wish at random for customers"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of budgets"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 0.16666666666666666}
  - {region: ap, key: "guest=bob", steady: 0.041666666666666664}
