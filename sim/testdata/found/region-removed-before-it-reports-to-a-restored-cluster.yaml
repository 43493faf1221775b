name: "random world"
about: "a region that has not reached a restored cluster holds none of its allowances, but has usage that is not booked"
seed: 1844
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 400ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.6149274473617163, partitions: 5s, lost_replies: 0.07387455435208592, kills: 10s, edits: 15s, nonsense: 1}
explore: true
features:
  - "budgets"
  - "changes of algorithm"
  - "changes of unit"
  - "costs: before and after"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "fixed windows"
  - "killed agents"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "probes of budgets"
  - "rates that are removed and come back"
  - "removed regions"
  - "restores of a backup"
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 30, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.5}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 372, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 372, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 372, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 20, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 372, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 372, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 372, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.8, burst: 20}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.6}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 142, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
heal: 48s
final: []
