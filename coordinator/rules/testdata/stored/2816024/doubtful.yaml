# What is allowed and has no effect, or is probably a mistake.
domain: doubtful
descriptors:
  - {key: nothing}
  - {key: nulls, rate_limit: null, descriptors: ~, metadata: }
  - {key: shadow above, shadow_mode: true, quota_mode: true, descriptors: [{key: below, rate_limit: {unit: second, requests_per_unit: 1}}]}
  - {key: unlimited, rate_limit: {unlimited: true, requests_per_unit: 5}}
  - {key: replaces, rate_limit: {unit: second, requests_per_unit: 1, replaces: [{name: nobody}, {name: nobody}, {name: listed}]}}
  - {key: empty lists, descriptors: [], rate_limit: {unit: second, requests_per_unit: 1, replaces: , quota: {}}}
  - {key: one listed, rate_limits: [{name: listed, unit: second, requests_per_unit: 1, replaces: []}]}
  - {key: null beside several, rate_limit: , rate_limits: [{name: a, unit: second, requests_per_unit: 1}]}
  - {key: same name, value: a, rate_limit: {name: twice, unit: second, requests_per_unit: 1}}
  - {key: same name, value: b, rate_limit: {name: twice, unit: second, requests_per_unit: 1}}
  - {key: circle, value: a, rate_limit: {name: a, replaces: [{name: b}], unlimited: true}}
  - {key: circle, value: b, rate_limit: {name: b, replaces: [{name: a}], unlimited: true}}
  - {key: repeated, descriptors: [{key: repeated, rate_limit: {unit: second, requests_per_unit: 1}}]}
  - {key: zeros, rate_limit: {unit: day, requests_per_unit: 0, quota: {burst: 0, max_debt: 0, hits_per_request: 1, weights: {}}}}
  - {key: no weight, rate_limit: {unit: second, requests_per_unit: 1, quota: {weights: {"no such region!": 0}}}}
  - {key: short window, rate_limit: {unit: second, unit_multiplier: 60, requests_per_unit: 1, quota: {algorithm: fixed_window, align: calendar, settle: false}}}
  - {key: empty window, rate_limit: {unit: minute, requests_per_unit: 0, quota: {algorithm: fixed_window}}}
  - {key: quarter, rate_limit: {unit: month, unit_multiplier: 3, requests_per_unit: 1, quota: {algorithm: fixed_window, time_zone: Etc/GMT+5}}}
  - {key: blocks, rate_limit: {unit: day, unit_multiplier: 11, requests_per_unit: 1, quota: {algorithm: fixed_window, align: epoch}}}
  - {key: leaky, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: leaky_bucket, on_cold_start: admit}}}
---
domain: without descriptors
---
domain: "a/b|c"
descriptors:
