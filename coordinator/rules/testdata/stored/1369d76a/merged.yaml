domain: sold
merge: true
descriptors:
- {key: ip, range: 10.9.0.0/16, rate_limit: {unit: sec, requests_per_unit: 3}}
- {key: ip, range: "2001:db8::/32", share_threshold: true, rate_limit: {unit: d, requests_per_unit: 30}}
