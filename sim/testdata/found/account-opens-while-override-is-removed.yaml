name: "random world"
about: "a key gets its account while only some regions have dropped its override, and the pool begins with their spent shares"
seed: 130503203
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 44, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 44, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 44, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms}
log: {commit: 1ms}
clocks: {drift_ppm: 4900}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "costs: before and after"
  - "days that pass at once"
  - "drifting clocks"
  - "meters"
  - "no faults"
  - "on_store_failure by default"
  - "probes of budgets"
  - "routine edits beside bystanders"
  - "two agents in each region"
wake_after: 22s
settle: 10s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
events:
  - {at: 16s, do: join, region: us}
heal: 48s
final: []
