domain: dates
descriptors:
  - key: org
    rate_limit: {name: calls, unit: month, requests_per_unit: 900, quota: {algorithm: fixed_window}}
    descriptors:
      - key: product
        rate_limit: {unit: year, requests_per_unit: 5000, quota: {algorithm: fixed_window, time_zone: Europe/Berlin}}
      - key: seat
        rate_limit: {unit: month, unit_multiplier: 3, requests_per_unit: 70, quota: {algorithm: fixed_window}}
      - key: job
        rate_limit: {unit: week, requests_per_unit: 10, quota: {algorithm: token_bucket, max_debt: 4}}
  - key: plan
    value: trial
    descriptors:
      - key: team
        rate_limit: {unit: month, requests_per_unit: 0, quota: {algorithm: fixed_window, counter: tokens}}
  - {key: api_key, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 60, quota: {costs: after}}}
