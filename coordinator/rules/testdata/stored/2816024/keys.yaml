# Every key, and every word of a key.
name: without meaning
domain: keys
allow_override: false
descriptors:
  - key: all
    value: settings*
    shadow_mode: true
    quota_mode: true
    detailed_metric: true
    value_to_metric: true
    denial_log_values: true
    share_threshold: true
    allow_override: true
    metadata: {plan: gold}
    rate_limit:
      name: everything
      unit: second
      unit_multiplier: 5
      requests_per_unit: 50
      replaces: [{name: free}]
      quota:
        algorithm: token_bucket
        burst: 70
        max_debt: 20
        settle: true
        hits_per_request: 1000
        standing_share: 0.25
        on_disconnect: standing
        on_store_failure: local
        cold_start_wait: 250ms
        on_cold_start: admit
        weights: {us: 3, eu: 0}
    descriptors:
      - key: secret
        hash_value: true
        rate_limit: {name: free, unlimited: true}
  - key: several
    rate_limits:
      - {name: leaky, unit: minute, requests_per_unit: 1, quota: {algorithm: leaky_bucket, shape: true, on_disconnect: hold, on_store_failure: allow}}
      - {name: log, unit: hour, requests_per_unit: 2, quota: {algorithm: sliding_window_log, on_disconnect: deny, on_store_failure: deny}}
      - {name: counter, unit: day, requests_per_unit: 3, quota: {algorithm: sliding_window_counter, on_disconnect: allow, on_cold_start: deny}}
      - {name: calendar, unit: week, requests_per_unit: 4, quota: {algorithm: fixed_window, align: calendar, time_zone: Europe/Berlin}}
      - {name: epoch, unit: month, requests_per_unit: 5, quota: {algorithm: fixed_window, align: epoch}}
      - {name: asks, unit: year, requests_per_unit: 6, replaces: [{name: everything}], quota: {settle: false}}
  - {key: day, rate_limit: {unit: day, requests_per_unit: 1000}}
  - {key: week, rate_limit: {unit: week, requests_per_unit: 1000}}
  - {key: month, rate_limit: {unit: month, requests_per_unit: 1000}}
  - {key: year, rate_limit: {unit: year, requests_per_unit: 1000}}
