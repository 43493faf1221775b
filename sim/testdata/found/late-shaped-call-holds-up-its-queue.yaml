name: "random world"
about: "a shaped call whose delay was too long waited beyond cold_start_wait, at the head of its queue"
seed: 869000773
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, standing_share: 0.3, weights: {ap: 4, eu: 1}, cold_start_wait: 2s, burst: 40, shape: true}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 33, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 33, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 33, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 9}
  - {name: eu, weight: 2, agents: 1}
network: {jitter: 80ms, duplicate: 0.26775957692955854}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "cold_start_wait"
  - "costs: before and after"
  - "custom limits of budgets"
  - "customers who move"
  - "customers who share a limit"
  - "days that pass at once"
  - "late costs of budgets"
  - "leaky buckets"
  - "local-first budgets"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "refunds of budgets"
  - "repeated messages"
  - "slow stores"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "up to twelve agents in a region"
  - "waiting callers"
  - "weights in a rule"
settle: 0s
duration: 1m39s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 24.783068790934934}
  - {region: ap, key: "client=bob", steady: 28.909195214796895}
  - {region: eu, key: "client=ann", steady: 21.056968672132207}
  - {region: eu, key: "client=bob", steady: 32.26857067278905}
