# generated from seed 733000523 at commit bc368ec4
name: "random world"
about: "the checker had forgotten the leader of a stalled entry, and dated a payment of the pool by its commit"
seed: 733000523
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 20}}, {name: second, unit: second, requests_per_unit: 2}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {jitter: 80ms, loss: 0.029914124869061864, held: 0.431147978787056}
log: {commit: 1ms, lost: 0.15107318936423747, unknown: 0.07572123528419264}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.32871987118256174, resets: 20s, edits: 15s}
explore: true
features:
  - "agents that stop as planned"
  - "budgets"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "failovers to complete replicas"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "planners that wish at random"
  - "probes of budgets"
  - "refunds of budgets"
  - "small limits in several regions"
  - "stores that lose data"
  - "two small limits in a rule"
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 10], [10s, 10], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.6666666666666667], [10s, 0.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 0.6666666666666667], [10s, 0.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 3.3333333333333335], [10s, 3.3333333333333335], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 3.3333333333333335], [10s, 3.3333333333333335], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 3.3333333333333335], [10s, 3.3333333333333335], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0, burst: 20}}, {name: second, unit: second, requests_per_unit: 2}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.5, burst: 20}}, {name: second, unit: second, requests_per_unit: 2}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.7, burst: 20}}, {name: second, unit: second, requests_per_unit: 2}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0, burst: 20}}, {name: second, unit: second, requests_per_unit: 2}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 48s
final: []
