name: "random world"
about: "an unused December counted as 30 days, so late usage from its first day was covered by two limits"
seed: 868001261
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 142, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 142, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 142, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.2953825201533381, late: 0.03254799212720614, held: 0.12416793632101408}
log: {commit: 5ms, lost: 0.04784903955156181}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.29162488993317504, partitions: 15s, steps: 15s, edits: 5s, limits: 3s}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "clocks that are set"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure by default"
  - "partitions"
  - "planners that wish at random"
  - "repeated messages"
  - "steady demand after the healing"
  - "temporary limits"
  - "temporary limits that expire"
wake_after: 22s
settle: 5s
duration: 5s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 426, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 106, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 426, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 426, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, standing_share: 0.5, burst: 20}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 120, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 426, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 248, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 426, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 426, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
heal: 4s
final: []
