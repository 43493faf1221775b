name: budgets
about: "a key without an account got a rule of its own, and a region with the old rules gave it the new default of the other keys"
seed: 73102354
rules: |
  domain: api
  descriptors:
    - key: address
      rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
    - key: user
      rate_limit: {unit: month, requests_per_unit: 162, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit}}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 1ms, loss: 0.032538000435892965, late: 0.08062292166581174, held: 0.96500412350507}
log: {commit: 1ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, partitions: 5s, outages: 10s, lost_replies: 0.00008715828034578933, kills: 10s, steps: 15s, edits: 5s}
explore: true
settle: 4s
duration: 41s
load: []
edits:
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: month, requests_per_unit: 81, quota: {algorithm: token_bucket, standing_share: 0.6, on_cold_start: admit}}
      - key: user
        value: ann
        rate_limit: {unit: month, requests_per_unit: 124, quota: {algorithm: token_bucket, standing_share: 0.6, on_cold_start: admit}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: month, requests_per_unit: 486, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: month, requests_per_unit: 81, quota: {algorithm: token_bucket, standing_share: 0.6, on_cold_start: admit}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: month, requests_per_unit: 486, quota: {algorithm: token_bucket, standing_share: 0.8, on_cold_start: admit}}
      - key: user
        value: ann
        rate_limit: {unit: month, requests_per_unit: 189, quota: {algorithm: token_bucket, standing_share: 0.8, on_cold_start: admit}}
heal: 40s
final: []
