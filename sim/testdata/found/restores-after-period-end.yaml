name: company
about: "two restores that lost only times after a period, which the auditor expected to be marked all the same"
seed: 1098
rules: |
  {domain: firm, descriptors: [{key: customer, shadow_mode: false, rate_limit: {unit: month, requests_per_unit: 50, quota: {algorithm: fixed_window, time_zone: UTC, starts: "00:00", notify_at: [50, 100, 150]}}}]}
keys:
  - {domain: firm, descriptor: {customer: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 80ms, loss: 0.02824517904124514, duplicate: 0.26597962806189357, held: 0.8060985354540582}
log: {commit: 1ms, jitter: 1ms, unknown: 0.1546613536519591}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.36167456646418183, resets: 20s, lost_replies: 0.017904580359270252, kills: 10s}
company: true
features: ["anchors", "days that pass at once", "renewals", "restores of a backup", "top-ups"]
settle: 4s
duration: 1m0s
load: []
heal: 40s
final: []
