name: budgets
about: "a key without an account lost its own rule, and a region with the old rules kept the default of that"
seed: 6494
rules: |
  domain: api
  descriptors:
    - key: address
      rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
    - key: user
      rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: allow, on_disconnect: allow}}
    - key: plan
      value: free
      descriptors:
        - key: user
          rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: allow, on_disconnect: allow, counter: plan}}
    - key: plan
      value: paid
      descriptors:
        - key: user
          rate_limit: {unit: day, requests_per_unit: 450, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: allow, on_disconnect: allow, counter: plan}}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.1436589670530523, held: 0.4506024744752569}
log: {commit: 5ms, jitter: 300ms, unknown: 0.0492680292749037}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.7921403145534588, partitions: 15s, outages: 10s, kills: 10s, edits: 5s}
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
        rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}
      - key: plan
        value: free
        descriptors:
          - key: user
            rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow, counter: plan}}
      - key: plan
        value: paid
        descriptors:
          - key: user
            rate_limit: {unit: day, requests_per_unit: 450, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow, counter: plan}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 450, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow}}
      - key: user
        value: ann
        rate_limit: {unit: day, requests_per_unit: 527, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow}}
      - key: plan
        value: free
        descriptors:
          - key: user
            rate_limit: {unit: day, requests_per_unit: 450, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow, counter: plan}}
      - key: plan
        value: paid
        descriptors:
          - key: user
            rate_limit: {unit: day, requests_per_unit: 1350, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow, counter: plan}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}
      - key: user
        value: ann
        rate_limit: {unit: day, requests_per_unit: 179, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}
      - key: plan
        value: free
        descriptors:
          - key: user
            rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, counter: plan}}
      - key: plan
        value: paid
        descriptors:
          - key: user
            rate_limit: {unit: day, requests_per_unit: 450, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, counter: plan}}
  - |
    domain: api
    descriptors:
      - key: address
        rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
      - key: user
        rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}
      - key: plan
        value: free
        descriptors:
          - key: user
            rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow, counter: plan}}
      - key: plan
        value: paid
        descriptors:
          - key: user
            rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow, counter: plan}}
heal: 40s
final: []
