domain: plans
descriptors:
  - key: plan
    value: payg
    descriptors:
      - key: org
        rate_limit: {unit: month, requests_per_unit: 0, quota: {algorithm: fixed_window, counter: calls, overage: true}}
  - key: plan
    value: pro
    descriptors:
      - key: org
        rate_limit: {unit: month, requests_per_unit: 900, quota: {algorithm: fixed_window, counter: calls, overage: true}}
  - key: plan
    value: team
    descriptors:
      - key: org
        rate_limit: {unit: month, requests_per_unit: 900, quota: {algorithm: fixed_window, counter: calls, overage: false}}
  - {hash_value: true, key: api_key, rate_limit: {unit: month, quota: {counts: final, meter: true}}}
  - key: trial
    rate_limit: {unit: day, quota: {algorithm: fixed_window, align: epoch}, unit_multiplier: 7, requests_per_unit: 50}
