name: "random world"
about: "after two restores, the empty period of a customer without an account is not marked as shortened"
seed: 78104696
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 600}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 169, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {jitter: 80ms, loss: 0.15923951058608535, duplicate: 0.2237038663263636}
log: {commit: 5ms, jitter: 1ms, unknown: 0.06786194908245884}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, partitions: 15s, edits: 5s, limits: 8s, nonsense: 1}
prefetch: true
company: true
explore: true
features:
  - "a company"
  - "budgets"
  - "changes of plan"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "imported balances"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prefetching"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of budgets"
  - "resets of customers"
  - "restores of a backup"
  - "slow stores"
  - "stalls of stores with two agents"
  - "stores that pause"
  - "temporary limits"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 60}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 16, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, standing_share: 0.2, burst: 600}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 169, quota: {algorithm: token_bucket, standing_share: 0.6, on_cold_start: admit}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 300, quota: {algorithm: token_bucket, standing_share: 0.5, burst: 300}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 16, quota: {algorithm: token_bucket, standing_share: 0.8, on_cold_start: admit}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 60}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 169, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 161, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit}}}
heal: 48s
final: []
