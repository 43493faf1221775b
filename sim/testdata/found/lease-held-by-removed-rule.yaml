name: "random world"
about: "a partitioned region held its lease by a rule that was removed meanwhile, and the auditor went by the newest rules"
seed: 77309170
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, on_disconnect: hold, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 186, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: deny}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 60/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 186/day}
  - {domain: api, descriptor: {user: eve}, override: 372/day, name: "user=eve-6"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 1ms, duplicate: 0.059057124983199094, held: 0.6651632719313267}
log: {unknown: 0.08204513162271648}
faults: {partitions: 15s, lost_replies: 0.07944012849084842, edits: 15s, limits: 3s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "crowds that share a rate"
  - "days that pass at once"
  - "edits of rules and weights"
  - "idle regions"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "meters"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "overrides"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "rates that are removed and come back"
  - "repeated messages"
  - "slow stores"
  - "temporary limits"
  - "two agents in each region"
  - "waiting callers"
wake_after: 35s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.2, on_disconnect: hold, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 186, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 83, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: deny}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.7, on_disconnect: hold, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 186, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 173, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.4, on_disconnect: hold, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 186, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: deny}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, on_disconnect: hold, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 186, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 81, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 48s
final: []
