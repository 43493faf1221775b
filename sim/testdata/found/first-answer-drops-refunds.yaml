name: "random world"
about: "before cluster version 7, a line without a table took refunds, which its first answer dropped"
seed: 88100742
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 49, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 49/day}
  - {domain: api, descriptor: {user: eve}, override: 98/day, name: "user=eve-5"}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {jitter: 2ms}
log: {commit: 5ms, jitter: 1ms, lost: 0.1655068705935556, unknown: 0.19774257286067237}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.8455222927431018, partitions: 5s, lost_replies: 0.014532400312827454, steps: 15s, edits: 15s, limits: 8s, nonsense: 1}
cluster_version: 6
company: true
explore: true
features:
  - "a company"
  - "agents that renew every second"
  - "an older cluster version that is upgraded"
  - "anchors"
  - "budgets"
  - "callers with deadlines"
  - "changes of algorithm"
  - "clocks that are set"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "erasures"
  - "fixed windows"
  - "imported balances"
  - "lost proposals"
  - "lost replies of stores"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prepaid budgets"
  - "raised rates"
  - "rates that are removed and come back"
  - "refunds of budgets"
  - "refunds without a reservation"
  - "renamed rates"
  - "rushes during a rename"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
wake_after: 22s
deadline: 200ms
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 49, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 600, quota: {algorithm: fixed_window, standing_share: 0.8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 147, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: minute, requests_per_unit: 120, quota: {algorithm: fixed_window, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: other, unit: minute, requests_per_unit: 120, quota: {algorithm: fixed_window, standing_share: 0.6}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 49, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
heal: 48s
final: []
