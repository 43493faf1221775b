name: budgets
about: "a period closed under a sliding window, and the checker expected its correction to make room"
seed: 10224
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.3, on_disconnect: deny}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 65, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 65, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 195, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {jitter: 2ms, loss: 0.019153593183377, duplicate: 0.2692582075407197}
log: {commit: 5ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.8027399861524747, resets: 10s, lost_replies: 0.04297211417056318, edits: 5s}
explore: true
features:
  - "agents that stop as planned"
  - "budgets"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "fixed windows"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost replies of stores"
  - "on_disconnect: deny"
  - "on_store_failure: local_full"
  - "overrides"
  - "plans with one counter"
  - "rates that are removed and come back"
  - "refunds of budgets"
  - "repeated messages"
  - "restores of a backup"
  - "stores that lose data"
  - "two rates in a rule"
wake_after: 35s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.9, on_disconnect: deny}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 32, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 32, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 96, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.4, on_disconnect: deny}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 32, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 32, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 96, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0, on_disconnect: deny}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 65, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.8, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 49, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.8, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 65, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 195, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.7, on_disconnect: deny}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 65, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.8, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 65, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 195, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
heal: 48s
final: []
