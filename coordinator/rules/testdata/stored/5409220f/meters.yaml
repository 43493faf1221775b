domain: counted
descriptors:
- {key: model, rate_limit: {unit: month, quota: {meter: true}}}
- {key: shift, rate_limit: {unit: day, quota: {meter: true, starts: "22:00", time_zone: America/Chicago}}}
- {key: bytes, hash_value: true, rate_limit: {unit: week, quota: {meter: true, hits_per_request: 1000}}}
- {key: epoch, rate_limit: {unit: month, quota: {meter: true, align: epoch}}}
- key: both
  rate_limits:
  - {name: burst, unit: second, requests_per_unit: 5}
  - {name: plan, unit: month, requests_per_unit: 500}
  - {name: seen, unit: month, quota: {meter: true}}
- key: tier
  value: free
  descriptors:
  - {key: user, rate_limit: {unit: month, quota: {meter: true, counter: calls}}}
- key: tier
  value: paid
  descriptors:
  - {key: user, rate_limit: {unit: month, quota: {meter: true, counter: calls}}}
