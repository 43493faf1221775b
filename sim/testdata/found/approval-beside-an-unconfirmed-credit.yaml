# generated from seed 410002883 at commit ad3df4e1a5fa
name: "random world"
about: "a share grew while a credit was in flight, and the auditor took the lease for all that the region held"
seed: 410002883
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 80, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 80, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 240, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 100/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {jitter: 80ms}
log: {commit: 5ms, jitter: 40ms}
faults: {partitions: 15s, resets: 10s, outages: 10s, frozen: 0.5, lost_replies: 0.022121096838538967, kills: 10s, edits: 5s, limits: 8s, nonsense: 0.5}
prefetch: true
explore: true
features:
  - "budgets"
  - "custom limits of budgets"
  - "days that pass at once"
  - "edits of rules and weights"
  - "fixed windows"
  - "frozen clocks"
  - "killed agents"
  - "leaders with wrong clocks"
  - "lost replies of stores"
  - "meters"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "prefetching"
  - "raised rates"
  - "refunds of budgets"
  - "refunds of rates"
  - "renamed rates"
  - "slow stores"
  - "store outages"
  - "stores that lose data"
  - "stores that pause"
  - "temporary limits"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "waiting callers"
wake_after: 35s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 10], afterwards: refund}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15], afterwards: refund}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 10], afterwards: refund}
  - {region: us, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 40, quota: {algorithm: fixed_window, standing_share: 0.2}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 120, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: local, counter: plan}}}]}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 40, quota: {algorithm: fixed_window, standing_share: 0.5}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 8, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 14, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 8, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 80, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 46, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 80, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 240, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 5, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 120, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
heal: 48s
final: []
