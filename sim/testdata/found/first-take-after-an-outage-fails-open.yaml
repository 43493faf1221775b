# generated from seed 391000547 at commit 99cd2b25
name: "random world"
about: "the first take after an outage failed open by the adopted rules, and the checker judged it by newer ones"
seed: 391000547
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local, on_disconnect: allow, burst: 2}}, {name: second, unit: second, requests_per_unit: 20}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.257438227137173}
log: {jitter: 1ms, lost: 0.08960961148188192, unknown: 0.0753322835852101}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, kills: 10s, edits: 15s}
prefetch: true
features:
  - "a store that flaps"
  - "changes of algorithm"
  - "drifting clocks"
  - "edits of rules and weights"
  - "failovers to complete replicas"
  - "killed agents"
  - "lost proposals"
  - "lowered rates"
  - "on_disconnect: allow"
  - "on_store_failure: local"
  - "partitions"
  - "prefetching"
  - "repeated messages"
  - "small limits in several regions"
  - "two small limits in a rule"
wake_after: 35s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 0.05], [10s, 0.05], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: sa, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
events:
  - {at: 4.816868s, do: outage, region: ap}
  - {at: 8.500987s, do: back, region: ap}
  - {at: 10.231741s, do: outage, region: ap}
  - {at: 12.58483s, do: back, region: ap}
  - {at: 14.366784s, do: outage, region: ap}
  - {at: 17.063255s, do: back, region: ap}
  - {at: 19.0049s, do: outage, region: ap}
  - {at: 22.431744s, do: back, region: ap}
  - {at: 24.181968s, do: outage, region: ap}
  - {at: 27.624205s, do: back, region: ap}
  - {at: 28.924255s, do: outage, region: ap}
  - {at: 31.943s, do: back, region: ap}
  - {at: 33.288775s, do: outage, region: ap}
  - {at: 36.504653s, do: back, region: ap}
  - {at: 38.425387s, do: outage, region: ap}
  - {at: 41.710879s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.7, on_disconnect: allow}}, {name: second, unit: second, requests_per_unit: 20}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.4, on_disconnect: allow, burst: 1}}, {name: second, unit: second, requests_per_unit: 20}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.6, on_disconnect: allow}}, {name: second, unit: second, requests_per_unit: 20}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.6, on_disconnect: allow, burst: 2}}, {name: second, unit: second, requests_per_unit: 20}]}
