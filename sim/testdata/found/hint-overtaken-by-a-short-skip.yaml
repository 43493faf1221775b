name: "random world"
about: "the checker excused a hint that a skip of time had overtaken only if that skip was an hour long"
seed: 400010281
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 158, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 3}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 80ms}
log: {commit: 5ms, jitter: 1ms}
faults: {outages: 10s}
explore: true
features:
  - "an outage of minutes"
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "local-first budgets"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that wish at random"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 5s
duration: 3m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
events:
  - {at: 15.34359s, do: outage, region: ap}
  - {at: 2m15.34359s, do: back, region: ap}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 1.743970402649534}
  - {region: ap, key: "client=bob", steady: 0.638274040902572}
  - {region: eu, key: "client=ann", steady: 0.33928871776614344}
  - {region: eu, key: "client=bob", steady: 0.4162411078519923}
  - {region: us, key: "client=ann", steady: 0.6725684817698019}
  - {region: us, key: "client=bob", steady: 0.41596106612015915}
  - {region: sa, key: "client=ann", steady: 0.8747419904710356}
  - {region: sa, key: "client=bob", steady: 0.929731967103214}
