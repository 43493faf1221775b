name: budgets
about: "a handover of costs that the store had refused: the check took them for ones that it may have"
seed: 3809
rules: |
  domain: api
  descriptors:
    - key: address
      rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
    - key: user
      rate_limit: {unit: day, requests_per_unit: 141, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: allow, on_disconnect: allow}}
keys:
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.1797054796621626}
log: {commit: 1ms, jitter: 300ms}
faults: {loyal: 0.36686529957719505, partitions: 15s, resets: 10s, lost_replies: 0.05330012669743418, edits: 5s}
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
        rate_limit: {unit: day, requests_per_unit: 141, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}
      - key: user
        value: ann
        rate_limit: {unit: day, requests_per_unit: 82, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 14, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}
      - key: user
        value: ann
        rate_limit: {unit: day, requests_per_unit: 8, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 141, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 14, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}
heal: 40s
final: []
