name: a part of the day in eu, and ten minutes later a part in us
about: |
  100 requests a day are allowed. A team makes 40 in one region and, ten minutes
  later, 40 in another one.
limit: {rate: 100, unit: day, algorithm: token_bucket}
regions: [eu, us]
network: {delay: 40ms}
log: {commit: 20ms}
load:
  - {region: eu, burst: {requests: 40, at: 1s, for: 20s}}
  - {region: us, burst: {requests: 40, at: 623s, for: 20s}}
duration: 650s
wrong_denials: 0
