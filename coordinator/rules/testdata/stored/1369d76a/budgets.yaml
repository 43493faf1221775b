domain: sold
descriptors:
- {key: morning, rate_limit: {unit: day, requests_per_unit: 10, quota: {algorithm: fixed_window, starts: "06:30"}}}
- {key: sunday, rate_limit: {unit: week, requests_per_unit: 10, quota: {algorithm: fixed_window, starts: sunday}}}
- {key: last, rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, starts: 31, time_zone: Asia/Tokyo}}}
- {key: taxes, rate_limit: {unit: year, requests_per_unit: 10, quota: {algorithm: fixed_window, starts: April 6}}}
- {key: told, rate_limit: {unit: mo, requests_per_unit: 10, quota: {algorithm: fixed_window, notify_at: [1%, 80%, 1000%]}}}
- {key: credit, hash_value: true, rate_limit: {quota: {prepaid: true, notify_at: [90%]}}}
- {key: held, rate_limit: {unit: 1d, requests_per_unit: 10, quota: {on_disconnect: hold}}}
- {key: rolling, rate_limit: {unit: weeks, unit_multiplier: 2, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}}
- key: both
  rate_limits:
  - {name: burst, unit: minutes, requests_per_unit: 5}
  - {name: monthly, unit: month, requests_per_unit: 500}
- key: plan
  value: free
  descriptors:
  - {key: user, rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, counter: calls}}}
- key: plan
  value: paid
  descriptors:
  - {key: user, rate_limit: {unit: month, requests_per_unit: 900, quota: {algorithm: fixed_window, counter: calls}}}
