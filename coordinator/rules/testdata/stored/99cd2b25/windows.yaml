domain: windows
descriptors:
- {key: fixed, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, on_store_failure: bounded}}}
- {key: sliding, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: sliding_window_log, on_store_failure: bounded}}}
- {key: local, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, on_store_failure: local}}}
