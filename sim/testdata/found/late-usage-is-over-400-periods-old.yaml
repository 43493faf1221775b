name: "random world"
about: "usage that came over 400 periods late was not covered by its own periods"
seed: 359001627
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 43, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.15781308308102207}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, lost_replies: 0.06078447668022803, edits: 15s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "a region that joins"
  - "an outage of minutes"
  - "anchors"
  - "budgets"
  - "callers who send in a row"
  - "changes of enforcement"
  - "changes of plan"
  - "clients that give up or crash"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "erasures"
  - "imported balances"
  - "local-first tariffs"
  - "lost replies of stores"
  - "merged accounts"
  - "meters"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "raised rates"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that pause"
  - "top-ups"
  - "top-ups that are taken back"
wake_after: 35s
settle: 0s
duration: 3m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.3333333333333333], [5s, 0.3333333333333333], [5s, 8.333333333333334], [5.5s, 8.333333333333334]], every: 5.5s, cost: [1, 3], in_a_row: 6, pause: 3.2ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.15384615384615385], [5s, 0.15384615384615385], [5s, 3.8461538461538463], [5.5s, 3.8461538461538463]], every: 5.5s, cost: [1, 3], in_a_row: 13, pause: 50µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.1], [5s, 0.1], [5s, 2.5], [5.5s, 2.5]], every: 5.5s, cost: [1, 15], in_a_row: 20, pause: 50µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.6666666666666666], [5s, 0.6666666666666666], [5s, 16.666666666666668], [5.5s, 16.666666666666668]], every: 5.5s, cost: [1, 15], in_a_row: 3, pause: 6.4ms}
events:
  - {at: 26s, do: join, region: eu}
  - {at: 6.082376s, do: outage, region: ap}
  - {at: 2m6.082376s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, enforcement: per_region, burst: 400}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 43, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: token_bucket, enforcement: per_region, burst: 80}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 4, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 3, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, enforcement: local_first, burst: 400}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 34, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 7.289173036934936}
  - {region: ap, key: "client=bob", steady: 4.960532861641316}
  - {region: eu, key: "client=ann", steady: 1.8636577090673478}
  - {region: eu, key: "client=bob", steady: 2.7613375751649967}
