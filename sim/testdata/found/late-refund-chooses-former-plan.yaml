name: "random world"
about: "before version 7, a late refund chose the former plan, and the auditor held the charge before it to that plan"
seed: 4735
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.9, weights: {ap: 1, eu: 5}}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 144, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.1716699367851787, held: 0.9646223824882498}
log: {commit: 1ms, jitter: 40ms, lost: 0.06624362634408838}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.7853280245623073, lost_replies: 0.0713813105756551, edits: 15s}
prefetch: true
cluster_version: 5
company: true
explore: true
features:
  - "a company"
  - "an older cluster version that is upgraded"
  - "anchors"
  - "budgets"
  - "changes of algorithm"
  - "changes of plan"
  - "changes of unit"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "late costs of budgets"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure: local"
  - "overrides"
  - "prefetching"
  - "prepaid budgets"
  - "raised rates"
  - "refunds of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of budgets"
  - "restores of a backup"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "two rates in a rule"
  - "weights in a rule"
wake_after: 35s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 40, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, weights: {ap: 1, eu: 5}, burst: 400}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 72, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.5, weights: {ap: 1, eu: 5}}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 144, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.4, weights: {ap: 1, eu: 5}}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 14, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.4, weights: {ap: 1, eu: 5}}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 144, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow}}}
heal: 48s
final: []
