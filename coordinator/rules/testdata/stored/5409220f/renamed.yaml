domain: renamed
descriptors:
- key: split
  rate_limits:
  - {name: plan, unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, was: ""}}
  - {name: fair-use, unit: month, requests_per_unit: 900}
- key: named
  rate_limits:
  - {name: daily, unit: day, requests_per_unit: 10, quota: {was: today}}
  - {name: seen, unit: month, quota: {meter: true, was: monthly}}
- {key: shared, rate_limit: {unit: month, requests_per_unit: 10, quota: {counter: tokens, was: calls}}}
