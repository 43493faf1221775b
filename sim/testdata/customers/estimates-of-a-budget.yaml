name: two large calls at an estimate, in two regions at once
about: |
  A customer has 2000 tokens a month. Two calls reserve 900 each, and give back
  what they did not need. The rest of the month is there for both regions.
limit: {rate: 2000, unit: month, algorithm: fixed_window}
regions: [eu, us]
network: {delay: 40ms}
log: {commit: 20ms}
load:
  - {region: eu, burst: {requests: 1, at: 1s, for: 10ms}, cost: 900, afterwards: refund}
  - {region: us, burst: {requests: 1, at: 1s, for: 10ms}, cost: 900, afterwards: refund}
  - {region: us, burst: {requests: 200, at: 10s, for: 10s}, cost: 10}
duration: 30s
wrong_denials: 0
