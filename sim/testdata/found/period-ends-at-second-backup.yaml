name: company
about: "a period that ended at the time of a second backup: the auditor had forgotten the first restore"
seed: 8518
rules: |
  {domain: firm, descriptors: [{key: customer, shadow_mode: true, rate_limit: {unit: month, requests_per_unit: 21, quota: {algorithm: fixed_window, time_zone: UTC, starts: "00:00", notify_at: [50, 100, 150]}}}]}
keys:
  - {domain: firm, descriptor: {customer: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 2ms, loss: 0.006965832008498496, duplicate: 0.2767262362822956}
log: {commit: 1ms, jitter: 1ms, lost: 0.11625592066695059}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, partitions: 15s, lost_replies: 0.06355699905366895}
company: true
features: ["anchors", "days that pass at once", "renewals", "restores of a backup", "top-ups"]
settle: 4s
duration: 1m0s
load: []
heal: 40s
final: []
