domain: outages
override_replaces: all
descriptors:
- {key: written, rate_limit: {unit: second, requests_per_unit: 10, quota: {on_store_failure: bounded}}}
- {key: leaky, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: leaky_bucket, on_store_failure: bounded}}}
- {key: default, rate_limit: {unit: second, requests_per_unit: 10}}
- {key: local, rate_limit: {unit: second, requests_per_unit: 10, quota: {on_store_failure: local}}}
- {key: fixed, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window}}}
- {key: sliding, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}}
- {key: daily, rate_limit: {unit: day, requests_per_unit: 1000}}
