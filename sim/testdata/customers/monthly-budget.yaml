name: a monthly budget of a million, with costs up to 50,000
about: |
  One job every 24 minutes in each of two regions. After four hours half of the
  budget is left.
limit: {rate: 1000000, unit: month, algorithm: fixed_window}
regions: [eu, us]
network: {delay: 40ms}
log: {commit: 20ms}
load:
  - {region: [eu, us], burst: {requests: 10, at: 5s, for: 4h}, cost: [100, 50000]}
duration: 4h1m
wrong_denials: 0
