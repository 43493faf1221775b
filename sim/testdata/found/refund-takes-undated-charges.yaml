name: "random world"
about: "a bucket became a fixed window, and a waiting refund took charges whose times the books did not have"
seed: 2004622
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 142, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 142, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 426, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 20ms, jitter: 2ms, held: 0.5632945063997578}
log: {commit: 1ms, lost: 0.1432492615982268}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.9654063816028586, lost_replies: 0.03270627115169724, edits: 15s, limits: 8s}
explore: true
features:
  - "budgets"
  - "callers with deadlines"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "meters"
  - "on_store_failure: local"
  - "planners that wish at random"
  - "plans with one counter"
  - "refunds of budgets"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
deadline: 20ms
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 142, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 142, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 426, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 20}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 213, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 142, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 142, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 426, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 142, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 142, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 426, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 48s
final: []
