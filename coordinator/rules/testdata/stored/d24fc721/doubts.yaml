domain: doubts
enforcement: per_region
descriptors:
- {key: path, value: "/api/*", rate_limit: {unit: minute, requests_per_unit: 600}}
- {key: path, value: "/api/login*", rate_limit: {unit: minute, requests_per_unit: 5}}
- {key: path, value: "/search/*", rate_limit: {unit: hour, requests_per_unit: 3}}
- {key: user, value: "", rate_limit: {unit: hour, requests_per_unit: 20}}
- {key: daily, rate_limit: {unit: day, requests_per_unit: 20}}
