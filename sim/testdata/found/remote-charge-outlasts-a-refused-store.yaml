name: "random world"
about: "the checker took a read of a refused store for the use of a remote charge that had no answer"
seed: 869002041
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, burst: 600}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 119, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 119, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: allow, on_disconnect: allow, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 357, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: allow, on_disconnect: allow, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 30/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 119/day}
  - {domain: api, descriptor: {user: eve}, override: 238/day, name: "user=eve-7"}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {jitter: 2ms, loss: 0.033203829602802715, duplicate: 0.160039471829464, held: 0.811575656788961}
log: {commit: 1ms, unknown: 0.029201253739291236}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, resets: 10s}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers who send in a row"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "enforcement: per_region"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "overrides"
  - "overrides of budgets"
  - "own rates"
  - "plans with one counter"
  - "prefetching"
  - "refunds of budgets"
  - "repeated messages"
  - "slow stores"
  - "stores that lose data"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 31s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.5], [1s, 0.5], [1s, 75], [1.5s, 75]], every: 1.5s, in_a_row: 4, pause: 100µs}
  - {region: ap, key: "guest=bob", points: [[0s, 0.15384615384615385], [1s, 0.15384615384615385], [1s, 23.076923076923077], [1.5s, 23.076923076923077]], every: 1.5s, cost: [1, 2], in_a_row: 13, pause: 1.6ms}
  - {region: eu, key: "client=ann", points: [[0s, 0.1], [1s, 0.1], [1s, 15], [1.5s, 15]], every: 1.5s, in_a_row: 20, pause: 100µs}
  - {region: eu, key: "guest=bob", points: [[0s, 0.1], [1s, 0.1], [1s, 15], [1.5s, 15]], every: 1.5s, in_a_row: 20, pause: 50µs}
  - {region: us, key: "client=ann", points: [[0s, 0.2222222222222222], [1s, 0.2222222222222222], [1s, 33.333333333333336], [1.5s, 33.333333333333336]], every: 1.5s, cost: [1, 2], in_a_row: 9, pause: 3.2ms}
  - {region: us, key: "guest=bob", points: [[0s, 1], [1s, 1], [1s, 150], [1.5s, 150]], every: 1.5s, in_a_row: 2, pause: 50µs}
  - {region: sa, key: "client=ann", points: [[0s, 0.13333333333333333], [1s, 0.13333333333333333], [1s, 20], [1.5s, 20]], every: 1.5s, in_a_row: 15, pause: 200µs}
  - {region: sa, key: "guest=bob", points: [[0s, 0.2857142857142857], [1s, 0.2857142857142857], [1s, 42.857142857142854], [1.5s, 42.857142857142854]], every: 1.5s, in_a_row: 7, pause: 200µs}
heal: 30s
final: []
