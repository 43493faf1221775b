name: "random world"
about: "a store lost a refund with its data, and then came back from an older copy that had the charge"
seed: 86201937
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1, cold_start_wait: 50ms}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 30/minute}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 80ms, loss: 0.23384480609209204, duplicate: 0.24300488489966537, late: 0.0821962883428713}
log: {commit: 1ms, jitter: 1ms, unknown: 0.16631047253107745}
faults: {elections: 8s, loyal: 0.9300407263901105, partitions: 5s, resets: 10s, edits: 15s, nonsense: 1}
prefetch: true
company: true
features:
  - "a company"
  - "anchors"
  - "changes of plan"
  - "cold_start_wait"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "edits of rules and weights"
  - "elections"
  - "fixed windows"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "repeated messages"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, standing_share: 0.1, cold_start_wait: 50ms}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.6, cold_start_wait: 50ms}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 0.1, cold_start_wait: 50ms}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, standing_share: 0.7, cold_start_wait: 50ms}}}
heal: 48s
final: []
