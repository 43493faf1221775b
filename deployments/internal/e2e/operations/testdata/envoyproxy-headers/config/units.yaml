domain: units
descriptors:
  - {key: second, rate_limit: {unit: second, requests_per_unit: 9}}
  - {key: minute, rate_limit: {unit: minute, requests_per_unit: 20}}
  - {key: hour, rate_limit: {unit: hour, requests_per_unit: 10}}
  - {key: few, rate_limit: {unit: hour, requests_per_unit: 3}}
  - {key: day, rate_limit: {unit: day, requests_per_unit: 500}}
  - {key: week, rate_limit: {unit: week, requests_per_unit: 600}}
  - {key: month, rate_limit: {unit: month, requests_per_unit: 700}}
  - {key: year, rate_limit: {unit: year, requests_per_unit: 800}}
  - {key: none, rate_limit: {unit: hour, requests_per_unit: 0}}
  - {key: free, rate_limit: {unlimited: true}}
  - {key: tried, shadow_mode: true, rate_limit: {unit: hour, requests_per_unit: 2}}
  - {key: either, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 2}}
  - {key: or, quota_mode: true, rate_limit: {unit: minute, requests_per_unit: 30}}
