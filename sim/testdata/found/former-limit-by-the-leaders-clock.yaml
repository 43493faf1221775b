name: "random world"
about: "Exact: a customer is held to the free plan, whose former limit the paid plan has now, because a leader whose clock is ahead has dated the edit"
seed: 181500297
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 279, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {jitter: 400ms, loss: 0.26967971678677055, duplicate: 0.20833325581623582, late: 0.05041692857799136}
log: {commit: 1ms, jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, resets: 10s, lost_replies: 0.07816870462607771, kills: 10s, edits: 5s, limits: 8s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "callers who send in a row"
  - "costs: before and after"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "killed agents"
  - "late costs of budgets"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "probes of budgets"
  - "raised rates"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "stores that lose data"
  - "temporary limits"
wake_after: 22s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.15384615384615385], [5s, 0.15384615384615385], [5s, 3.8461538461538463], [5.5s, 3.8461538461538463]], every: 5.5s, cost: [1, 3], in_a_row: 13, pause: 3.2ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.15384615384615385], [5s, 0.15384615384615385], [5s, 3.8461538461538463], [5.5s, 3.8461538461538463]], every: 5.5s, cost: [1, 15], in_a_row: 13, pause: 100µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.25], [5s, 0.25], [5s, 6.25], [5.5s, 6.25]], every: 5.5s, cost: [1, 15], in_a_row: 8, pause: 100µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.15384615384615385], [5s, 0.15384615384615385], [5s, 3.8461538461538463], [5.5s, 3.8461538461538463]], every: 5.5s, in_a_row: 13, pause: 50µs}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 279, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, enforcement: local_first, burst: 400}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 279, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, burst: 8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 46, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 46, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 138, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 46, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 46, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 279, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 271, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 279, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 837, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 279, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 279, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 48s
final: []
