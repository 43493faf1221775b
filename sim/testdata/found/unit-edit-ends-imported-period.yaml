name: "random world"
about: "an edit from months to days ended a period with imported use and no charge, and the auditor expected the old end"
seed: 86200609
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.3, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 5/minute}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.2427466392309034, held: 0.17276605138445666}
log: {commit: 5ms, jitter: 40ms}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 5s, limits: 3s, nonsense: 0.5}
prefetch: true
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "changes of plan"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "imported balances"
  - "no faults that lose charges"
  - "on_store_failure: allow"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "slow stores"
  - "stores that pause"
  - "temporary limits"
  - "top-ups"
wake_after: 22s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
heal: 48s
final: []
