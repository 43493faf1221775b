name: "random world"
about: "refunds came before their late charge, and the checker took its period for spent all the same"
seed: 252103721
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, on_store_failure: local, burst: 10}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 108, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 2ms, late: 0.009023308380675655, held: 0.9412472842278917}
log: {jitter: 40ms, lost: 0.12451866703315717}
faults: {loyal: 0.7564164471656669, lost_replies: 0.09590623528636487}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "a region that joins"
  - "anchors"
  - "budgets"
  - "callers with deadlines"
  - "clients that give up or crash"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: local"
  - "planners that wish at random"
  - "planners that wish at random for customers"
  - "refunds of rates"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "small limits in several regions"
  - "stalls of stores with two agents"
  - "top-ups"
  - "two agents in each region"
wake_after: 35s
deadline: 20ms
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.5], [10s, 0.5], [10s, 40], [10.25s, 40]], every: 10.25s, afterwards: refund}
  - {region: ap, key: "client=bob", points: [[0s, 0.5], [10s, 0.5], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 7.5], [10s, 7.5], [10s, 40], [10.25s, 40]], every: 10.25s, cost: [1, 3], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2.5], [10s, 2.5], [10s, 40], [10.25s, 40]], every: 10.25s}
events:
  - {at: 35s, do: join, region: eu}
heal: 48s
final: []
