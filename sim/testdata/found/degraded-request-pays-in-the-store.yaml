name: "random world"
about: "such a request paid a rate limit in the store, and its answer said that it was decided from memory"
seed: 352001190
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: deny, standing_share: 0}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 80, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 80, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 240, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 2ms, duplicate: 0.20113168271770612}
log: {commit: 5ms, jitter: 1ms, unknown: 0.05293610719972988}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, outages: 10s, frozen: 0.5, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "budgets"
  - "callers who send in a row"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "elections"
  - "erasures"
  - "frozen clocks"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure: deny"
  - "planners that talk nonsense"
  - "planners that wish at random for customers"
  - "plans with one counter"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "store outages"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.1111111111111111], [1s, 0.1111111111111111], [1s, 2.7777777777777777], [1.5s, 2.7777777777777777]], every: 1.5s, cost: [1, 15], in_a_row: 18, pause: 6.4ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.6666666666666666], [1s, 0.6666666666666666], [1s, 16.666666666666668], [1.5s, 16.666666666666668]], every: 1.5s, cost: [1, 3], in_a_row: 3, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.13333333333333333], [1s, 0.13333333333333333], [1s, 3.3333333333333335], [1.5s, 3.3333333333333335]], every: 1.5s, in_a_row: 15, pause: 3.2ms}
  - {region: eu, key: "client=bob", points: [[0s, 0.2], [1s, 0.2], [1s, 5], [1.5s, 5]], every: 1.5s, in_a_row: 10, pause: 200µs}
  - {region: us, key: "client=ann", points: [[0s, 0.14285714285714285], [1s, 0.14285714285714285], [1s, 3.5714285714285716], [1.5s, 3.5714285714285716]], every: 1.5s, cost: [1, 15], in_a_row: 14, pause: 200µs}
  - {region: us, key: "client=bob", points: [[0s, 0.13333333333333333], [1s, 0.13333333333333333], [1s, 3.3333333333333335], [1.5s, 3.3333333333333335]], every: 1.5s, cost: [1, 3], in_a_row: 15, pause: 400µs}
  - {region: sa, key: "client=ann", points: [[0s, 0.10526315789473684], [1s, 0.10526315789473684], [1s, 2.6315789473684212], [1.5s, 2.6315789473684212]], every: 1.5s, cost: [1, 15], in_a_row: 19, pause: 200µs}
  - {region: sa, key: "client=bob", points: [[0s, 0.16666666666666666], [1s, 0.16666666666666666], [1s, 4.166666666666667], [1.5s, 4.166666666666667]], every: 1.5s, cost: [1, 15], in_a_row: 12, pause: 400µs}
heal: 48s
final: []
