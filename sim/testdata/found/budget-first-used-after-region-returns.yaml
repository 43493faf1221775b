name: "random world"
about: "a region returns after a forced removal, and gets new tables long before its first use of a budget"
seed: 140101972
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0.9, on_disconnect: hold, burst: 60, max_debt: 60}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 117, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 2ms, loss: 0.03186907451160838, late: 0.040080880154800096}
log: {commit: 1ms, jitter: 40ms, lost: 0.06135230343178029, unknown: 0.11102315874147406}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.8790320166638234, partitions: 5s, resets: 10s, edits: 5s, nonsense: 0.5}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "changes of unit"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "late messages"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "max_debt"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "raised rates"
  - "rates that are removed and come back"
  - "removed regions"
  - "resets of rates"
  - "resets that are removed"
  - "stores that lose data"
wake_after: 22s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 12, quota: {algorithm: token_bucket, standing_share: 0.4, on_disconnect: hold, burst: 12, max_debt: 60}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 117, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0.7, on_disconnect: hold, burst: 60, max_debt: 60}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 58, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 107, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 300, quota: {algorithm: token_bucket, standing_share: 0.1, on_disconnect: hold, burst: 300, max_debt: 60}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 117, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 30, quota: {algorithm: token_bucket, standing_share: 0.4, on_disconnect: hold, burst: 30, max_debt: 60}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 351, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: deny}}}
heal: 48s
final: []
