# The ends of all ranges.
domain: bounds
descriptors:
  - {key: most, rate_limit: {unit: second, requests_per_unit: 4294967295, quota: {burst: 4294967295, max_debt: 4294967295, hits_per_request: 1000000, cold_start_wait: 5s, weights: {us: 1000000}}}}
  - {key: least, rate_limit: {unit: second, unit_multiplier: 1, requests_per_unit: 1, quota: {burst: 1, max_debt: 1, hits_per_request: 10, cold_start_wait: 0s}}}
  - {key: ten years, rate_limit: {unit: year, unit_multiplier: 10, requests_per_unit: 1, quota: {burst: 4294967295, max_debt: 1}}}
  - {key: many seconds, rate_limit: {unit: second, unit_multiplier: 315360000, requests_per_unit: 4294967295, quota: {algorithm: sliding_window_log}}}
  - {key: debt of 30 days, rate_limit: {unit: day, requests_per_unit: 10, quota: {max_debt: 300}}}
  - {key: large window, rate_limit: {unit: month, unit_multiplier: 12, requests_per_unit: 4294967295, quota: {algorithm: fixed_window, hits_per_request: 100, time_zone: UTC}}}
  - {key: kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk, value: vvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvvv, rate_limit: {name: nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn, unit: second, requests_per_unit: 1}}
  - key: sixteen
    rate_limits:
      - {name: l1, unit: second, requests_per_unit: 1}
      - {name: l2, unit: second, requests_per_unit: 2}
      - {name: l3, unit: second, requests_per_unit: 3}
      - {name: l4, unit: second, requests_per_unit: 4}
      - {name: l5, unit: second, requests_per_unit: 5}
      - {name: l6, unit: second, requests_per_unit: 6}
      - {name: l7, unit: second, requests_per_unit: 7}
      - {name: l8, unit: second, requests_per_unit: 8}
      - {name: l9, unit: second, requests_per_unit: 9}
      - {name: l10, unit: second, requests_per_unit: 10}
      - {name: l11, unit: second, requests_per_unit: 11}
      - {name: l12, unit: second, requests_per_unit: 12}
      - {name: l13, unit: second, requests_per_unit: 13}
      - {name: l14, unit: second, requests_per_unit: 14}
      - {name: l15, unit: second, requests_per_unit: 15}
      - {name: l16, unit: second, requests_per_unit: 16}
  - {key: d1, descriptors: [{key: d2, descriptors: [{key: d3, descriptors: [{key: d4, descriptors: [{key: d5, descriptors: [{key: d6, descriptors: [{key: d7, descriptors: [{key: d8, descriptors: [{key: d9, descriptors: [{key: d10, descriptors: [{key: d11, descriptors: [{key: d12, descriptors: [{key: d13, descriptors: [{key: d14, descriptors: [{key: d15, descriptors: [{key: d16, descriptors: [{key: d17, descriptors: [{key: d18, descriptors: [{key: d19, descriptors: [{key: d20, descriptors: [{key: d21, descriptors: [{key: d22, descriptors: [{key: d23, descriptors: [{key: d24, descriptors: [{key: d25, descriptors: [{key: d26, descriptors: [{key: d27, descriptors: [{key: d28, descriptors: [{key: d29, descriptors: [{key: d30, descriptors: [{key: d31, descriptors: [{key: d32, rate_limit: {unit: second, requests_per_unit: 1}}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}]}
  - {key: deep data, metadata: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: {m: 1}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}}, rate_limit: {unlimited: true}}
