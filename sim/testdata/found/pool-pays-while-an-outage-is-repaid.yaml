# generated from seed 410000631 at commit ad3df4e1a5fa
name: "random world"
about: "a pool paid while a region owed for an outage, and the auditor judged the payment without that debt"
seed: 410000631
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 200}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: deny, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: deny, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 576, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: deny, enforcement: local_first, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: deny, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 192, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: deny, enforcement: local_first, costs: before}}}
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
network: {delay: 75ms, jitter: 80ms}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.04466597651901987, nonsense: 0.5}
prefetch: true
explore: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "budgets"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "local-first budgets"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "prefetching"
  - "refunds of budgets"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
events:
  - {at: 5.777562s, do: outage, region: ap}
  - {at: 9.411204s, do: back, region: ap}
  - {at: 11.077153s, do: outage, region: ap}
  - {at: 13.912498s, do: back, region: ap}
  - {at: 15.174461s, do: outage, region: ap}
  - {at: 18.327693s, do: back, region: ap}
  - {at: 20.035726s, do: outage, region: ap}
  - {at: 22.780338s, do: back, region: ap}
  - {at: 24.408777s, do: outage, region: ap}
  - {at: 28.150155s, do: back, region: ap}
  - {at: 29.425389s, do: outage, region: ap}
  - {at: 32.13119s, do: back, region: ap}
  - {at: 33.988664s, do: outage, region: ap}
  - {at: 37.33362s, do: back, region: ap}
  - {at: 39.111374s, do: outage, region: ap}
  - {at: 42.204642s, do: back, region: ap}
heal: 48s
final: []
