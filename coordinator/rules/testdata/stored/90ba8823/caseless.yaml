domain: caseless
descriptors:
- {key: login, ignore_case: true, rate_limit: {unit: hour, requests_per_unit: 5}}
- {key: login, value: " Admin ", rate_limit: {unit: hour, requests_per_unit: 2}}
- {key: login, value: "*@Example.COM", rate_limit: {unit: hour, requests_per_unit: 9}}
- {key: mail, ignore_case: true, hash_value: true, rate_limit: {unit: month, requests_per_unit: 50}}
- {key: token, ignore_case: false, value: AbC, rate_limit: {unit: hour, requests_per_unit: 5}}
