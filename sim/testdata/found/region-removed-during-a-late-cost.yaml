# generated from seed 391002125 at commit 99cd2b25
name: "random world"
about: "a region was removed while a late cost waited, so the budget got only a part of it"
seed: 391002125
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 29, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 29, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 29, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 2, agents: 2}
network: {jitter: 80ms, duplicate: 0.2992530425565307, late: 0.021351932278235255, held: 0.8037516292757119}
log: {commit: 1ms}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, resets: 10s, outages: 10s, lost_replies: 0.07672495490721232, edits: 15s, limits: 3s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers who send in a row"
  - "costs: before and after"
  - "custom limits of budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "failovers to lagging replicas"
  - "idle regions"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost replies of stores"
  - "meters"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "removed regions"
  - "repeated messages"
  - "sliding windows"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 35s
settle: 5s
duration: 1m48s
load:
  - {region: us, key: "client=bob", points: [[0s, 1], [15s, 1], [15s, 25], [17s, 25]], every: 17s, cost: [1, 15], in_a_row: 2, pause: 1.6ms}
  - {region: sa, key: "client=ann", points: [[0s, 0.16666666666666666], [15s, 0.16666666666666666], [15s, 4.166666666666667], [17s, 4.166666666666667]], every: 17s, in_a_row: 12, pause: 100µs}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 2, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 2, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 2, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 87, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 67, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 87, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 87, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.6}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 2, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 2, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 2, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 14, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 5, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 14, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 14, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 32.18238178237067}
  - {region: us, key: "client=bob", steady: 7.629918879096165}
  - {region: sa, key: "client=ann", steady: 51.38313232593569}
