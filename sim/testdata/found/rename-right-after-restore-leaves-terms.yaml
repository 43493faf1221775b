name: "random world"
about: "a budget is renamed between a region's first and second round after a restore, and the region keeps a customer's old terms"
seed: 221000681
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: allow, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {loss: 0.1241412616388998, late: 0.05977247902958746}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 15s, lost_replies: 0.07791168521579615, edits: 5s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "agents that renew every second"
  - "budgets"
  - "callers who send in a row"
  - "changes of plan"
  - "clients that give up or crash"
  - "costs: before and after"
  - "custom limits of budgets"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: local_first"
  - "idle regions"
  - "late costs of budgets"
  - "late messages"
  - "local-first budgets"
  - "lost messages"
  - "lost replies of stores"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_cold_start: admit"
  - "on_store_failure: allow"
  - "partitions"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "prepaid budgets"
  - "raised rates"
  - "refunds of rates"
  - "removed records"
  - "resets of customers"
  - "restores of a backup"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "top-ups"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.18181818181818182], [5s, 0.18181818181818182], [5s, 4.545454545454546], [5.5s, 4.545454545454546]], every: 5.5s, cost: [1, 40], afterwards: refund, in_a_row: 11, pause: 6.4ms}
  - {region: eu, key: "client=ann", points: [[0s, 0.5], [5s, 0.5], [5s, 12.5], [5.5s, 12.5]], every: 5.5s, cost: [1, 40], afterwards: refund, in_a_row: 4, pause: 100µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.25], [5s, 0.25], [5s, 6.25], [5.5s, 6.25]], every: 5.5s, in_a_row: 8, pause: 100µs}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: allow, burst: 80}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: allow, burst: 400}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: allow, burst: 80}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 576, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: allow, burst: 400}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 48s
final: []
