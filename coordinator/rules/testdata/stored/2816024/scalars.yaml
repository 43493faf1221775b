# Spellings of text, numbers, truth values and durations.
name: 2026-01-01
domain: 007
descriptors:
  - {key: 12, value: 0x1F, rate_limit: {unit: MINUTE, requests_per_unit: 1_000}}
  - {key: true, value: yes, rate_limit: {unit: Hour, requests_per_unit: 1__0_, unit_multiplier: 1_0}}
  - {key: date, value: 2026-01-01T10:00:00Z, rate_limit: {"unit": 'day', requests_per_unit: !!int "7"}}
  - {key: tagged, value: !!str 1.5, rate_limit: {unit: !custom second, requests_per_unit: 0}}
  - {key: empty, value: , rate_limit: {unit: second, requests_per_unit: 1, name: }}
  - {key: quoted, value: "", rate_limit: {unit: second, requests_per_unit: 1, name: 42}}
  - {key: " spaces ", value: "a|b=c#d{e}%f\t\u0000ü😀", rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: path, value: /Shop/%7Eann/, rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: host, value: "Example.COM:8080", rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: remote_address, value: "2001:db8::1", rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: stars, value: "**a*b*", rate_limit: {unit: second, requests_per_unit: 1}}
  - {key: stars, value: "*", rate_limit: {unit: second, requests_per_unit: 2}}
  - {key: stars, value: "hidden by the others*", hash_value: true, rate_limit: {unit: second, requests_per_unit: 3}}
  - key: block
    value: |
      two
      lines
    rate_limit:
      unit: >-
        second
      requests_per_unit: 1
  - {key: t1, shadow_mode: True, quota_mode: TRUE, detailed_metric: yes, value_to_metric: Yes, denial_log_values: YES, hash_value: on, allow_override: On, rate_limit: {unlimited: ON}}
  - {key: t2, shadow_mode: y, quota_mode: Y, rate_limit: {unlimited: !!str true}}
  - {key: f1, shadow_mode: False, quota_mode: FALSE, detailed_metric: no, value_to_metric: No, denial_log_values: NO, hash_value: off, allow_override: Off, share_threshold: OFF, rate_limit: {unlimited: n, unit: second, requests_per_unit: 1, quota: {shape: N}}}
  - key: fractions
    rate_limits:
      - {name: a, unit: second, requests_per_unit: 9, quota: {standing_share: 0, cold_start_wait: 0}}
      - {name: b, unit: second, requests_per_unit: 9, quota: {standing_share: 1, cold_start_wait: "1s500ms"}}
      - {name: c, unit: second, requests_per_unit: 9, quota: {standing_share: .5, cold_start_wait: +.5s}}
      - {name: d, unit: second, requests_per_unit: 9, quota: {standing_share: 1., cold_start_wait: 1ns}}
      - {name: e, unit: second, requests_per_unit: 9, quota: {standing_share: 0.0000010000, cold_start_wait: 10µs}}
  - key: data
    metadata:
      1: [0x10, 0o17, 1e3, -2.5, true, no, ~, "text", 2026-01-01]
      true: {nested: {empty: {}, list: []}}
      dialect: not a key here
    rate_limit: {unlimited: true}
