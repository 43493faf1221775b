name: "random world"
about: "a key's rule is removed and added again, and the ledger forgets what the key spent from its standing shares"
seed: 110100669
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 300, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 100/month}
  - {domain: api, descriptor: {user: eve}, override: 200/month, name: "user=eve-7"}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 75ms}
log: {commit: 1ms}
explore: true
features:
  - "budgets"
  - "days that pass at once"
  - "fixed windows"
  - "idle regions"
  - "late costs of budgets"
  - "local-first budgets"
  - "meters"
  - "no faults"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "plans with one counter"
  - "routine edits beside bystanders"
wake_after: 22s
settle: 10s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
events:
  - {at: 16s, do: join, region: us}
heal: 48s
final: []
