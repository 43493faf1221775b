name: "random world"
about: "under a lowered burst, rounding raised an unavailable region's share and overdrew the pool"
seed: 78108708
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {jitter: 400ms, loss: 0.09535542272257483, late: 0.0039311612103823945}
log: {lost: 0.17767706963121563, unknown: 0.15247958566092118}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.7458125947891379, resets: 10s, lost_replies: 0.07263534702229264, edits: 5s, limits: 8s, nonsense: 1}
features:
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "idle regions"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: deny"
  - "planners that talk nonsense"
  - "settlements of rates"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
wake_after: 35s
settle: 0s
duration: 48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 10], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15], afterwards: settle}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 10], afterwards: settle}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.7, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.4, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, burst: 4}}}
