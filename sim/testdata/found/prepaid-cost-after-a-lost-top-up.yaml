name: "random world"
about: "a restore loses the only top-up, so no balance pays the next cost"
seed: 883002101
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms, loss: 0.11137802799675625}
log: {commit: 1ms, jitter: 300ms, lost: 0.11516443166568416}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.14608726948806627, resets: 20s, edits: 5s}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "erasures"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "holds of a few seconds"
  - "imported balances"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure by default"
  - "planners that wish at random for customers"
  - "prepaid budgets"
  - "renewals"
  - "resets of customers"
  - "restores of a backup"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "sliding windows"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
wake_after: 35s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.4}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 100, quota: {algorithm: sliding_window_log, standing_share: 0.1}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.2}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 20, quota: {algorithm: sliding_window_log, standing_share: 0.8}}}
heal: 48s
final: []
