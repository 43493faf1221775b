domain: partner
descriptors:
  - key: requests
    rate_limit:
      unit: minute
      requests_per_unit: 594
      quota: {burst: 50, enforcement: strict, on_store_failure: local}
  - key: tokens
    rate_limit:
      unit: minute
      requests_per_unit: 118800
      quota: {burst: 10000, enforcement: strict, on_store_failure: local}
