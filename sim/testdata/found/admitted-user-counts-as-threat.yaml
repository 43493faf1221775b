name: "random world"
about: "the leader denied charges while the users' leases were on their way; the store admitted them, but they counted as threats to their shared limit in the next outage"
seed: 351001939
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 5, quota: {algorithm: token_bucket, burst: 5}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 22, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 22, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 66, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, enforcement: local_first, counter: plan}}}]}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: sliding_window_log}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.2984730066353537}
log: {commit: 5ms}
faults: {outages: 10s, lost_replies: 0.012885502375710713, nonsense: 0.005}
explore: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "budgets"
  - "customers who move"
  - "customers who share a limit"
  - "days that pass at once"
  - "local-first budgets"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "repeated messages"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.8333333333333334], [10s, 0.8333333333333334], [10s, 20], [10.25s, 20]], every: 10.25s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 0.8333333333333334], [10s, 0.8333333333333334], [10s, 20], [10.25s, 20]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.16666666666666669], [10s, 0.16666666666666669], [10s, 20], [10.25s, 20]], every: 10.25s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2.5], [10s, 2.5], [10s, 20], [10.25s, 20]], every: 10.25s}
  - {region: us, key: "client=ann", points: [[0s, 0.8333333333333334], [10s, 0.8333333333333334], [10s, 20], [10.25s, 20]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 0.16666666666666669], [10s, 0.16666666666666669], [10s, 20], [10.25s, 20]], every: 10.25s}
events:
  - {at: 4.269979s, do: outage, region: ap}
  - {at: 5.343729s, do: back, region: ap}
  - {at: 6.766154s, do: outage, region: ap}
  - {at: 7.629208s, do: back, region: ap}
  - {at: 9.525209s, do: outage, region: ap}
  - {at: 10.473146s, do: back, region: ap}
  - {at: 12.220722s, do: outage, region: ap}
  - {at: 13.170076s, do: back, region: ap}
  - {at: 14.746748s, do: outage, region: ap}
  - {at: 15.508467s, do: back, region: ap}
  - {at: 17.507737s, do: outage, region: ap}
  - {at: 18.477818s, do: back, region: ap}
  - {at: 19.861043s, do: outage, region: ap}
  - {at: 20.833764s, do: back, region: ap}
  - {at: 22.481209s, do: outage, region: ap}
  - {at: 23.66811s, do: back, region: ap}
  - {at: 24.9279s, do: outage, region: ap}
  - {at: 25.953124s, do: back, region: ap}
  - {at: 27.70587s, do: outage, region: ap}
  - {at: 28.74408s, do: back, region: ap}
  - {at: 30.586969s, do: outage, region: ap}
  - {at: 31.768395s, do: back, region: ap}
  - {at: 33.610129s, do: outage, region: ap}
  - {at: 34.507536s, do: back, region: ap}
  - {at: 36.455177s, do: outage, region: ap}
  - {at: 37.600649s, do: back, region: ap}
  - {at: 38.826138s, do: outage, region: ap}
  - {at: 39.631517s, do: back, region: ap}
  - {at: 40.881207s, do: outage, region: ap}
  - {at: 41.707875s, do: back, region: ap}
  - {at: 43.616752s, do: outage, region: ap}
  - {at: 44.844203s, do: back, region: ap}
heal: 48s
final: []
