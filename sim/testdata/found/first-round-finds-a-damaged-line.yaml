name: "random world"
about: "a line was lost long ago, and its first round discards the first calls of a new customer"
seed: 883000255
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0.3, weights: {ap: 4, eu: 1}}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 78, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
    - {key: budget_unset, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
    - {key: meter_unset, rate_limit: {unit: day, quota: {meter: true}}}
    - {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window}}}
    - {key: budget_before, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, costs: before}}}
    - {key: meter_before, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
    - {key: rate_before, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window, costs: before}}}
    - {key: budget_after, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, costs: after}}}
    - {key: meter_after, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: rate_after, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window, costs: after}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 26/day}
  - {domain: api, descriptor: {user: eve}, override: 52/day, name: "user=eve-9"}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 75ms, loss: 0.1041800688063973, held: 0.7091503917616707}
log: {jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {lost_replies: 0.04448418594861817, steps: 15s, nonsense: 1}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "clocks that are set"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "fixed windows"
  - "gateways"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost replies of stores"
  - "meters"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "restores of a backup"
  - "steady demand after the healing"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.42494260607583334}
  - {region: ap, key: "client=bob", steady: 0.0003402272676330161}
  - {region: eu, key: "client=ann", steady: 0.26354742718538027}
  - {region: eu, key: "client=bob", steady: 0.29704205024050667}
