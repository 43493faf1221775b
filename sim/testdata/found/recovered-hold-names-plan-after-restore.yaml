name: "random world"
seed: 867000933
about: "after a restore, copies of reservations replace an imported plan, and the auditor takes them for no requests"
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.3, weights: {ap: 4, eu: 1}}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms, loss: 0.23107571631448726, held: 0.9137658238933571}
log: {commit: 5ms, unknown: 0.18747278362095846}
clocks: {drift_ppm: 4900}
faults: {resets: 20s, kills: 10s, edits: 5s}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "a plan with overage"
  - "anchors"
  - "changes of plan"
  - "clients that give up or crash"
  - "costs of billions"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "erasures"
  - "failovers to complete replicas"
  - "holds of a few seconds"
  - "imported balances"
  - "killed agents"
  - "lost messages"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure: local_full"
  - "prepaid budgets"
  - "rates that are removed and come back"
  - "renewals"
  - "resets of customers"
  - "restores of a backup"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "sliding windows"
  - "steady demand after the healing"
  - "stores that lose data"
  - "top-ups"
  - "weights in a rule"
wake_after: 22s
settle: 0s
duration: 55s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.4, weights: {ap: 4, eu: 1}}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.2, weights: {ap: 4, eu: 1}}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.6, weights: {ap: 4, eu: 1}}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.4, weights: {ap: 4, eu: 1}}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 2.0929417965623665}
  - {region: ap, key: "client=bob", steady: 3.5697900589706855}
  - {region: eu, key: "client=ann", steady: 9.137868208847419}
  - {region: eu, key: "client=bob", steady: 5.583285459635723}
  - {region: us, key: "client=ann", steady: 4.225222191064191}
  - {region: us, key: "client=bob", steady: 9.074100246733794}
