name: "random world"
about: "a temporary limit raises the smallest plan, and the checker holds a new account to its rule"
seed: 170100799
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, burst: 200, on_cold_start: admit}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 459, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 2ms, loss: 0.021520445134456077, duplicate: 0.042934802274596416, late: 0.0654264139748566, held: 0.03737044150910396}
log: {commit: 5ms, jitter: 1ms, lost: 0.07578864246680161, unknown: 0.08503021246054765}
faults: {elections: 8s, steps: 15s, edits: 5s, limits: 3s}
prefetch: true
explore: true
features:
  - "a region that joins"
  - "agents that renew every second"
  - "budgets"
  - "callers who send in a row"
  - "clocks that are set"
  - "costs: before and after"
  - "days that pass at once"
  - "edits of rules and weights"
  - "elections"
  - "idle regions"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_cold_start: admit"
  - "on_store_failure by default"
  - "plans with one counter"
  - "prefetching"
  - "probes of budgets"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "restores of a backup"
  - "settlements of rates"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.2], [15s, 0.2], [15s, 30], [17s, 30]], every: 17s, cost: [1, 2], in_a_row: 10, pause: 3.2ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.2857142857142857], [15s, 0.2857142857142857], [15s, 42.857142857142854], [17s, 42.857142857142854]], every: 17s, afterwards: settle, in_a_row: 7, pause: 3.2ms}
  - {region: eu, key: "client=ann", points: [[0s, 0.15384615384615385], [15s, 0.15384615384615385], [15s, 23.076923076923077], [17s, 23.076923076923077]], every: 17s, in_a_row: 13, pause: 1.6ms}
  - {region: eu, key: "client=bob", points: [[0s, 0.6666666666666666], [15s, 0.6666666666666666], [15s, 100], [17s, 100]], every: 17s, afterwards: settle, in_a_row: 3, pause: 400µs}
events:
  - {at: 11s, do: join, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 100, quota: {algorithm: token_bucket, standing_share: 0.8, burst: 100, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 76, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 102, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 76, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 228, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 76, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 76, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.8, burst: 20, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 459, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 200, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 459, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 100, quota: {algorithm: token_bucket, standing_share: 0.7, burst: 100, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 112, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 459, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 153, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
heal: 48s
final: []
