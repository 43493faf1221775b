name: budgets
about: "a spent key lost its own rule, and a region with the new rules gave it the default of the other keys"
seed: 154
rules: |
  domain: api
  descriptors:
    - key: address
      rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
    - key: user
      rate_limit: {unit: day, requests_per_unit: 98, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local}}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 2ms, loss: 0.028125174006137788, duplicate: 0.050735705430432376, late: 0.003618817730836821, held: 0.8163183227844004}
log: {commit: 5ms, lost: 0.03659805903449644}
faults: {elections: 3s, partitions: 15s, edits: 5s, limits: 3s}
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
        rate_limit: {unit: day, requests_per_unit: 294, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: local}}
      - key: user
        value: ann
        rate_limit: {unit: day, requests_per_unit: 430, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: local}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: local}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 49, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: local}}
      - key: user
        value: ann
        rate_limit: {unit: day, requests_per_unit: 39, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: local}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local}}
heal: 40s
final: []
