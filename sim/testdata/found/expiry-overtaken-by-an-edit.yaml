name: "random world"
about: "an expiry of holds is proposed before a local-first rule returns, and finds the account still without it"
seed: 871001277
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0, burst: 20}}, {name: second, unit: second, requests_per_unit: 2}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, late: 0.07638833321630395}
log: {commit: 5ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, partitions: 5s, edits: 15s, nonsense: 0.005}
company: true
features:
  - "a company"
  - "anchors"
  - "clients that give up or crash"
  - "costs of billions"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "holds of a few seconds"
  - "idle regions"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "raised rates"
  - "rates that are removed and come back"
  - "renamed rates"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "small limits in several regions"
  - "top-ups that are taken back"
  - "two small limits in a rule"
wake_after: 35s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 15], [10s, 15], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: other, unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.7, burst: 40}}, {name: second, unit: second, requests_per_unit: 2}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.5, burst: 20}}, {name: second, unit: second, requests_per_unit: 2}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 200}}, {name: second, unit: second, requests_per_unit: 2}]}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: first, unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.5, burst: 40}}, {name: second, unit: second, requests_per_unit: 2}]}
heal: 48s
final: []
