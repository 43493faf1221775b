# generated from seed 571001555 at commit 24d6f5e53afa
name: "random world"
about: "a refund without a reservation cancelled late usage that an earlier period covers, and the checker expected it to free nothing"
seed: 571001555
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 60}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 35, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: deny, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 80ms}
log: {commit: 5ms}
faults: {outages: 10s, nonsense: 1}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "local-first budgets"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "prefetching"
  - "refunds of budgets"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 35s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s, cost: [1, 2]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s}
heal: 48s
final: []
