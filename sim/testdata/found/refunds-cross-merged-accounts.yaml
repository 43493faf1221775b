name: "random world"
about: "a refund takes an older charge from a merged account, and that charge's own refund finds nothing"
seed: 41
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
clocks: {drift_ppm: 4900}
company: true
features:
  - "a company"
  - "anchors"
  - "changes of plan"
  - "customers at half of their limits"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "merged accounts"
  - "no faults"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "sliding windows"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 35s
settle: 10s
duration: 1m8s
served_from: 0s
load:
  - {region: ap, key: "client=ann", steady: 25}
  - {region: ap, key: "client=bob", steady: 12.5}
  - {region: eu, key: "client=bob", steady: 12.5}
heal: 48s
final: []
