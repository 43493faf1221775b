name: "random world"
about: "before version 7, late refunds changed the plan and changed it back in one batch, which the auditor did not see"
seed: 8143
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: deny, on_disconnect: deny, burst: 60, max_debt: 5, settle: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {jitter: 2ms, duplicate: 0.12662335250980636, held: 0.7709699154222232}
log: {commit: 5ms, lost: 0.0941215670387658, unknown: 0.0023225622271610957}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, lost_replies: 0.08669554759008735, edits: 15s}
prefetch: true
cluster_version: 5
company: true
features:
  - "a company"
  - "a region that joins"
  - "an older cluster version that is upgraded"
  - "changes of algorithm"
  - "changes of plan"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "lost proposals"
  - "lost replies of stores"
  - "max_debt"
  - "merged accounts"
  - "on_disconnect: deny"
  - "on_store_failure: deny"
  - "partitions"
  - "prefetching"
  - "prepaid budgets"
  - "raised rates"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "restores of a backup"
  - "settle"
  - "stalls of stores with two agents"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
events:
  - {at: 9s, do: join, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: deny, standing_share: 0.6, on_disconnect: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 80, quota: {algorithm: sliding_window_log, on_store_failure: deny, standing_share: 0.3, on_disconnect: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: deny, standing_share: 0, on_disconnect: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: deny, standing_share: 0.3, on_disconnect: deny}}}
heal: 48s
final: []
