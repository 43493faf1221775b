name: "random world"
about: "a region that still has a sliding window reports nothing for a month, while the books have a token bucket"
seed: 99100495
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 193, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 193, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 579, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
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
  - {name: us, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 2.5s, held: 0.6933826508105618}
log: {commit: 1ms, jitter: 300ms, lost: 0.043321350549589036}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.22317039769499492, resets: 10s, outages: 10s, lost_replies: 0.09177444964992498, edits: 5s, limits: 3s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "callers with deadlines"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "removed regions"
  - "sliding windows"
  - "store outages"
  - "stores that lose data"
  - "temporary limits"
wake_after: 22s
deadline: 200ms
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 4, quota: {algorithm: sliding_window_log, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 579, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 579, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 1737, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 193, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 340, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 193, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 579, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 57, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 20, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 288, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: deny, counter: plan}}}]}
heal: 48s
final: []
