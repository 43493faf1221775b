domain: local
enforcement: local_first
descriptors:
- {key: bucket, rate_limit: {unit: minute, requests_per_unit: 10}}
- {key: exact, rate_limit: {unit: minute, requests_per_unit: 10, quota: {enforcement: strict}}}
- {key: window, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window}}}
- {key: sliding, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}}
- {key: plan, rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window}}}
- {key: cap, rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, enforcement: strict}}}
- {key: credit, rate_limit: {quota: {prepaid: true}}}
