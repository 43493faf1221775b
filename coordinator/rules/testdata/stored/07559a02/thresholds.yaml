domain: thresholds
enforcement: local_first
descriptors:
- {key: usual, rate_limit: {unit: minute, requests_per_unit: 60, quota: {ban: &usual {after: 10s, within: 1m, for: 10m}}}}
- {key: least, rate_limit: {unit: minute, requests_per_unit: 60, quota: {ban: {<<: *usual, denials_per_second: 1}}}}
- {key: most, rate_limit: {unit: second, requests_per_unit: 5, quota: {ban: {<<: *usual, denials_per_second: 1000}}}}
