name: "random world"
about: "the check Part paired a spent cost of 1 with an earlier probe of 6"
seed: 190304542
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 123, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 123, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 123, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 2ms, duplicate: 0.17568558512466045, late: 0.05678708989670456, held: 0.01707989698227219}
log: {unknown: 0.1019870538576717}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, lost_replies: 0.08500014166345514, steps: 15s, limits: 8s, nonsense: 1}
explore: true
features:
  - "budgets"
  - "clocks that are set"
  - "costs: before and after"
  - "custom limits of budgets"
  - "customers at half of their limits"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "fixed windows"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost proposals"
  - "lost replies of stores"
  - "meters"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "restores of a backup"
  - "temporary limits"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 6m48s
served_from: 5m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 0.020833333333333332}
  - {region: us, key: "client=ann", steady: 0.020833333333333332}
  - {region: eu, key: "client=bob", steady: 0.013888888888888888}
  - {region: ap, key: "client=bob", steady: 0.013888888888888888}
  - {region: us, key: "client=bob", steady: 0.013888888888888888}
