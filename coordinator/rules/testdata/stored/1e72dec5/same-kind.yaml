domain: kinds
override_replaces: same_kind
descriptors:
- {key: plan, allow_override: true, rate_limit: {unit: day, requests_per_unit: 1000}}
