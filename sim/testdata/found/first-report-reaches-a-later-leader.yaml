name: "random world"
about: "a region reports for the first time after a restore, with calls in doubt from before"
seed: 883002527
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.9}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 113, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 30/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {delay: 75ms, late: 0.04289805611278816}
log: {jitter: 300ms, lost: 0.1319600224699694, unknown: 0.11863724780312741}
clocks: {drift_ppm: 4900}
faults: {partitions: 5s, outages: 10s, frozen: 0.5, lost_replies: 0.03934972452436493, edits: 15s}
company: true
explore: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "changes of unit"
  - "clients that give up or crash"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "customers with several accounts"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "erasures"
  - "frozen clocks"
  - "holds of a few seconds"
  - "imported balances"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "restores of a backup"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "sliding windows"
  - "store outages"
  - "top-ups"
  - "two rates in a rule"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: sa, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, unit_multiplier: 4, requests_per_unit: 100, quota: {algorithm: sliding_window_log, standing_share: 0.5}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 56, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 53, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.3}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 11, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.9}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 339, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 358, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 4, requests_per_unit: 100, quota: {algorithm: sliding_window_log, standing_share: 0.2}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 113, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 27, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local}}}
heal: 48s
final: []
