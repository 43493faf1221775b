%YAML 1.1
---
# Anchors, merges, and several documents in a file.
domain: anchors
descriptors:
  - &whole
    key: first
    rate_limit: &limit {unit: minute, requests_per_unit: 10}
  - {<<: *whole, key: merged}
  - key: list
    rate_limit:
      <<: [{requests_per_unit: 20}, *limit, {unit: hour, unit_multiplier: 2}]
  - ? key
    : explicit
    rate_limit: *limit
...
---
---
    domain: indented
    descriptors:
    - key: from another document
      rate_limit: *limit
--- {"domain": "json", "descriptors": [{"key": "k", "rate_limit": {"unit": "SECOND", "requests_per_unit": 1}}]}
--- !!map
domain: tagged
---
# only a comment
