domain: costs
costs: after
descriptors:
- {key: inherited, rate_limit: {unit: month, requests_per_unit: 1000}}
- {key: before, rate_limit: {unit: minute, requests_per_unit: 60, quota: {costs: before}}}
- {key: asks, rate_limit: {unit: day, requests_per_unit: 60, quota: {settle: false}}}
- {key: billed, rate_limit: {unit: month, quota: {meter: true, counts: final}}}
