name: "random world"
about: "a local-first region has an answer of the books, but not yet the lower tariff"
seed: 78103235
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 75ms}
company: true
features:
  - "a company"
  - "anchors"
  - "customers at half of their limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "erasures"
  - "imported balances"
  - "local-first tariffs"
  - "merged accounts"
  - "no faults"
  - "on_store_failure by default"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 10s
duration: 1m8s
served_from: 0s
load:
  - {region: eu, key: "client=ann", steady: 0.5}
  - {region: eu, key: "client=bob", steady: 0.25}
  - {region: ap, key: "client=bob", steady: 0.25}
heal: 48s
final: []
