name: budgets
about: "a key without an account got a low rule of its own before a region had its first table, and spent the default of the other keys"
seed: 73102454
rules: |
  domain: api
  descriptors:
    - key: address
      rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
    - key: user
      rate_limit: {unit: month, requests_per_unit: 174, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: local}}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 400ms, duplicate: 0.2701290378146859}
log: {commit: 5ms, jitter: 300ms, unknown: 0.0015345149716326613}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.6001340100834263, partitions: 5s, resets: 10s, edits: 15s}
prefetch: true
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
        rate_limit: {unit: month, requests_per_unit: 174, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: local}}
      - key: user
        value: ann
        rate_limit: {unit: month, requests_per_unit: 2, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: local}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: month, requests_per_unit: 87, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: local}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: month, requests_per_unit: 17, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: local}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: month, requests_per_unit: 174, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}
heal: 40s
final: []
