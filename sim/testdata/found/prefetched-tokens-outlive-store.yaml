name: "random world"
about: "the checker charged a new bucket with tokens that were prefetched before Redis lost its data"
seed: 77309923
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: allow, burst: 60}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 19/day}
  - {domain: api, descriptor: {user: eve}, override: 38/day, name: "user=eve-8"}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 2ms, late: 0.05299671406168956}
faults: {elections: 3s, partitions: 5s, resets: 10s, lost_replies: 0.08053523846560973, kills: 10s, steps: 15s}
prefetch: true
explore: true
features:
  - "budgets"
  - "clocks that are set"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "elections"
  - "enforcement: local_first"
  - "killed agents"
  - "late messages"
  - "lost replies of stores"
  - "on_store_failure: allow"
  - "overrides of budgets"
  - "partitions"
  - "planners that wish at random"
  - "plans with one counter"
  - "prefetching"
  - "probes of budgets"
  - "removed regions"
  - "settlements of rates"
  - "stores that lose data"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 10], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 10], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
heal: 48s
final: []
