name: "random world"
about: "a prepaid account without a record lost its period after four idle months, and the next one billed its usage again"
seed: 120101023
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 35, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 35, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 105, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 35, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 35, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 1ms, jitter: 2ms, loss: 0.012291630992797505, duplicate: 0.21016180030928763, late: 0.045279440502956694, held: 0.5159650776406955}
log: {commit: 5ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.26378504214593457, resets: 10s, outages: 10s, lost_replies: 0.02217697296850666, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "budgets"
  - "costs: before and after"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "imported balances"
  - "late messages"
  - "leaders with wrong clocks"
  - "local-first tariffs"
  - "lost messages"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "prepaid budgets"
  - "refunds of budgets"
  - "refunds of rates"
  - "removed records"
  - "removed regions"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "restores of a backup"
  - "settlement marks that can be lost"
  - "sliding windows"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "top-ups that are taken back"
  - "waiting callers"
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, afterwards: refund}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.6500424525164767}
  - {region: ap, key: "client=bob", steady: 0.48482230674074833}
  - {region: eu, key: "client=ann", steady: 4.30780121467618}
  - {region: eu, key: "client=bob", steady: 2.8478693002657742}
