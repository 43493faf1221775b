domain: regional
enforcement: per_region
descriptors:
- {key: window, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window}}}
- {key: own, rate_limit: {unit: hour, requests_per_unit: 5, quota: {enforcement: local_first, on_store_failure: local}}}
- {key: plan, rate_limit: {unit: day, requests_per_unit: 10}}
