name: "random world"
about: "the checker took a read of a refused store for the use of a declined remote charge"
seed: 869001847
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 50, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 50, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 50, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {jitter: 2ms, duplicate: 0.07687661205134123, held: 0.26205722694439115}
log: {commit: 5ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, resets: 10s, edits: 15s, nonsense: 1}
explore: true
features:
  - "budgets"
  - "changes of enforcement"
  - "cold_start_wait"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "repeated messages"
  - "resets of budgets"
  - "stores that lose data"
settle: 0s
duration: 7s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: local, standing_share: 0.1, cold_start_wait: 2s, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 50, quota: {algorithm: fixed_window, align: epoch, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: fixed_window, align: epoch, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 50, quota: {algorithm: fixed_window, align: epoch, standing_share: 1, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 50, quota: {algorithm: fixed_window, align: epoch, standing_share: 1, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: local, standing_share: 0.3, cold_start_wait: 2s, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 208, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 33, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: local, standing_share: 0.6, cold_start_wait: 2s, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 6s
final: []
