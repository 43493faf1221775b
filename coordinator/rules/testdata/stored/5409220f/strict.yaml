domain: closed
strict: true
descriptors:
- {key: user, rate_limit: {unit: minute, requests_per_unit: 10}}
- {key: health, rate_limit: {unlimited: true}}
- {key: exempt}
