name: "random world"
about: "a budget came back, and regions never heard what its accounts had used"
seed: 2004339
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: deny}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 126, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 126, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 378, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 60/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 126/day}
  - {domain: api, descriptor: {user: eve}, override: 252/day, name: "user=eve-8"}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.0018799907289733422, duplicate: 0.09531073924329773}
log: {jitter: 40ms, lost: 0.05428607384240696, unknown: 0.16821655632381516}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, edits: 5s, nonsense: 1}
prefetch: true
explore: true
features:
  - "budgets"
  - "changes of algorithm"
  - "changes of enforcement"
  - "changes of unit"
  - "crowds that share a rate"
  - "customers at half of their limits"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure: deny"
  - "overrides"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "prefetching"
  - "raised rates"
  - "removed regions"
  - "renamed rates"
  - "repeated messages"
  - "sliding windows"
  - "two agents in each region"
wake_after: 35s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, enforcement: strict, on_store_failure: deny, standing_share: 0.4}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 63, quota: {algorithm: token_bucket, standing_share: 0.8, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 63, quota: {algorithm: token_bucket, standing_share: 0.8, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 189, quota: {algorithm: token_bucket, standing_share: 0.8, on_cold_start: admit, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: deny, standing_share: 0.6, burst: 8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: token_bucket, standing_share: 0.3, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: token_bucket, standing_share: 0.3, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 36, quota: {algorithm: token_bucket, standing_share: 0.3, on_cold_start: admit, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 20, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: deny}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 126, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 126, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 378, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: deny, burst: 4}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 36, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit, counter: plan}}}]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 100}
  - {region: eu, key: "client=bob", steady: 30}
