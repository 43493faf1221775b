domain: upstream
dialect: envoyproxy
descriptors:
- {key: short, rate_limit: {unit: minute, requests_per_unit: 10}}
- {key: long, rate_limit: {unit: month, requests_per_unit: 10}}
- {key: own, dialect: quorate, rate_limit: {unit: month, requests_per_unit: 10}}
