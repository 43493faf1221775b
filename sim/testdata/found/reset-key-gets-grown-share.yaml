name: "random world"
about: "after a reset and an edit, the old name of a key had the tokens of a share that had grown"
seed: 540521
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0, cold_start_wait: 0s}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 126, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.008617409280691513, late: 0.07299464644480812}
log: {jitter: 40ms}
faults: {elections: 30s, lost_replies: 0.03846569997799906, edits: 5s, limits: 3s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "anchors"
  - "budgets"
  - "callers with deadlines"
  - "cold_start_wait"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "fixed windows"
  - "idle regions"
  - "imported balances"
  - "late costs of budgets"
  - "late messages"
  - "lost messages"
  - "lost replies of stores"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prepaid budgets"
  - "probes of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "resets of rates"
  - "slow stores"
  - "stalls of stores with two agents"
  - "stores that pause"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
deadline: 20ms
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0, cold_start_wait: 0s}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 126, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0.6, cold_start_wait: 0s}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 126, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 13, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0, cold_start_wait: 0s}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0.8, cold_start_wait: 0s}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 378, quota: {algorithm: token_bucket, standing_share: 0.2, on_store_failure: local}}}
heal: 48s
final: []
