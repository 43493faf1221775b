name: "random world"
about: "the last account was closed just after an edit, which then never came into force"
seed: 9028
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.3, cold_start_wait: 50ms, on_disconnect: deny}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 202, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: allow, on_disconnect: allow}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.021658899837636334, duplicate: 0.2530849733946111, late: 0.030663991384611868, held: 0.27692355395668233}
log: {lost: 0.004735214381846809, unknown: 0.14865007919897155}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, resets: 20s, outages: 10s, kills: 10s, edits: 5s, limits: 8s, nonsense: 1}
prefetch: true
explore: true
features:
  - "budgets"
  - "changes of algorithm"
  - "cold_start_wait"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "fixed windows"
  - "idle regions"
  - "killed agents"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "meters"
  - "on_disconnect: deny"
  - "on_store_failure by default"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "probes of budgets"
  - "raised rates"
  - "rates that are removed and come back"
  - "refunds of budgets"
  - "repeated messages"
  - "restores of a backup"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 2000, quota: {algorithm: sliding_window_log, standing_share: 0, cold_start_wait: 50ms, on_disconnect: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 202, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 284, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.9, cold_start_wait: 50ms, on_disconnect: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 101, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.3, cold_start_wait: 50ms, on_disconnect: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 606, quota: {algorithm: token_bucket, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 11, quota: {algorithm: token_bucket, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0, cold_start_wait: 50ms, on_disconnect: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 202, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 133, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.05297601331601544}
  - {region: ap, key: "client=bob", steady: 0.15441955626044723}
