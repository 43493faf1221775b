name: company
about: "charges that came after their rule had gone, and were deleted a hundred days later without an invoice"
seed: 4008
rules: |
  {domain: firm, descriptors: [{key: customer, shadow_mode: true, rate_limit: {unit: month, requests_per_unit: 55, quota: {algorithm: fixed_window, time_zone: Asia/Kolkata, starts: "00:00", notify_at: [50, 100, 150]}}}]}
keys:
  - {domain: firm, descriptor: {customer: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 80ms, loss: 0.025602127854757326, late: 0.08444367396535457}
log: {commit: 5ms, unknown: 0.14692261701349663}
faults: {elections: 3s}
company: true
features: ["edits of a tariff", "edits that strand accounts", "days that pass at once"]
settle: 4s
duration: 1m0s
load: []
heal: 40s
final: []
