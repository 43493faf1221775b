name: "random world"
about: "the auditor expected an imported plan to outlast the removed record and the idle account"
seed: 359000836
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, burst: 40}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 564, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 40/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 1ms, jitter: 400ms, duplicate: 0.2025528424169064, late: 0.0735358942380026, held: 0.08639886087796278}
log: {unknown: 0.16750963987311837}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, partitions: 15s, lost_replies: 0.07175859788565596, kills: 10s, edits: 5s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "budgets"
  - "changes of enforcement"
  - "changes of plan"
  - "custom limits of budgets"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "elections"
  - "imported balances"
  - "killed agents"
  - "late costs of budgets"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: deny"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "prepaid budgets"
  - "removed records"
  - "repeated messages"
  - "restores of a backup"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "two rates in a rule"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: deny, standing_share: 0.5, burst: 40}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 564, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: deny, burst: 40}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 564, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: deny, standing_share: 0.3, burst: 40}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 564, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: deny, standing_share: 0.4, burst: 40}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 564, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
heal: 48s
final: []
