# generated from seed 573002715 at commit 6704cf4ccd43
name: "random world"
about: "after a restore, an edit followed a lost answer, and its retry gave a retired key the terms of its successor"
seed: 573002715
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0, on_disconnect: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 3, agents: 1}
  - {name: af, weight: 3, agents: 1}
  - {name: au, weight: 1, agents: 1}
  - {name: br, weight: 3, agents: 1}
  - {name: ca, weight: 2, agents: 1}
  - {name: de, weight: 3, agents: 1}
network: {delay: 75ms, jitter: 80ms, loss: 0.030853006992910666, late: 0.0632594822362989}
log: {commit: 1ms, jitter: 300ms, lost: 0.18456235414647357}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 15s, lost_replies: 0.0258607210260161}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "callers who send in a row"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "many regions"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_disconnect: deny"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "restores of a backup"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "sliding windows"
  - "slow stores"
  - "stores that pause"
  - "top-ups"
  - "top-ups that are taken back"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 1], [5s, 1], [5s, 25], [5.5s, 25]], every: 5.5s, in_a_row: 2, pause: 3.2ms}
  - {region: ap, key: "guest=bob", points: [[0s, 0.16666666666666666], [5s, 0.16666666666666666], [5s, 4.166666666666667], [5.5s, 4.166666666666667]], every: 5.5s, cost: [1, 15], in_a_row: 12, pause: 50µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.6666666666666666], [5s, 0.6666666666666666], [5s, 16.666666666666668], [5.5s, 16.666666666666668]], every: 5.5s, in_a_row: 3, pause: 3.2ms}
  - {region: eu, key: "guest=bob", points: [[0s, 0.4], [5s, 0.4], [5s, 10], [5.5s, 10]], every: 5.5s, cost: [1, 3], in_a_row: 5, pause: 400µs}
  - {region: us, key: "client=ann", points: [[0s, 0.1111111111111111], [5s, 0.1111111111111111], [5s, 2.7777777777777777], [5.5s, 2.7777777777777777]], every: 5.5s, in_a_row: 18, pause: 200µs}
  - {region: us, key: "guest=bob", points: [[0s, 0.125], [5s, 0.125], [5s, 3.125], [5.5s, 3.125]], every: 5.5s, cost: [1, 15], in_a_row: 16, pause: 800µs}
  - {region: sa, key: "client=ann", points: [[0s, 1], [5s, 1], [5s, 25], [5.5s, 25]], every: 5.5s, cost: [1, 3], in_a_row: 2, pause: 200µs}
  - {region: sa, key: "guest=bob", points: [[0s, 0.1], [5s, 0.1], [5s, 2.5], [5.5s, 2.5]], every: 5.5s, cost: [1, 3], in_a_row: 20, pause: 1.6ms}
  - {region: af, key: "client=ann", points: [[0s, 0.2857142857142857], [5s, 0.2857142857142857], [5s, 7.142857142857143], [5.5s, 7.142857142857143]], every: 5.5s, in_a_row: 7, pause: 6.4ms}
  - {region: af, key: "guest=bob", points: [[0s, 0.16666666666666666], [5s, 0.16666666666666666], [5s, 4.166666666666667], [5.5s, 4.166666666666667]], every: 5.5s, cost: [1, 3], in_a_row: 12, pause: 6.4ms}
  - {region: au, key: "client=ann", points: [[0s, 0.13333333333333333], [5s, 0.13333333333333333], [5s, 3.3333333333333335], [5.5s, 3.3333333333333335]], every: 5.5s, cost: [1, 15], in_a_row: 15, pause: 1.6ms}
  - {region: au, key: "guest=bob", points: [[0s, 0.14285714285714285], [5s, 0.14285714285714285], [5s, 3.5714285714285716], [5.5s, 3.5714285714285716]], every: 5.5s, in_a_row: 14, pause: 50µs}
  - {region: br, key: "client=ann", points: [[0s, 0.18181818181818182], [5s, 0.18181818181818182], [5s, 4.545454545454546], [5.5s, 4.545454545454546]], every: 5.5s, cost: [1, 3], in_a_row: 11, pause: 6.4ms}
  - {region: br, key: "guest=bob", points: [[0s, 0.10526315789473684], [5s, 0.10526315789473684], [5s, 2.6315789473684212], [5.5s, 2.6315789473684212]], every: 5.5s, cost: [1, 3], in_a_row: 19, pause: 800µs}
  - {region: ca, key: "client=ann", points: [[0s, 0.10526315789473684], [5s, 0.10526315789473684], [5s, 2.6315789473684212], [5.5s, 2.6315789473684212]], every: 5.5s, cost: [1, 3], in_a_row: 19, pause: 1.6ms}
  - {region: ca, key: "guest=bob", points: [[0s, 0.2857142857142857], [5s, 0.2857142857142857], [5s, 7.142857142857143], [5.5s, 7.142857142857143]], every: 5.5s, cost: [1, 3], in_a_row: 7, pause: 1.6ms}
  - {region: de, key: "client=ann", points: [[0s, 0.6666666666666666], [5s, 0.6666666666666666], [5s, 16.666666666666668], [5.5s, 16.666666666666668]], every: 5.5s, cost: [1, 15], in_a_row: 3, pause: 100µs}
  - {region: de, key: "guest=bob", points: [[0s, 0.2857142857142857], [5s, 0.2857142857142857], [5s, 7.142857142857143], [5.5s, 7.142857142857143]], every: 5.5s, in_a_row: 7, pause: 1.6ms}
heal: 48s
final: []
