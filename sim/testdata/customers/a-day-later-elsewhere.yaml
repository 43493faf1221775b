name: a daily budget is used in one region, and a day later in another
about: |
  An export makes 1000 requests, which is all of a day, in eu. The next one runs
  in us. The tokens that eu has refilled in the meantime follow.
limit: {rate: 1000, unit: day, algorithm: token_bucket}
regions: [eu, us]
network: {delay: 20ms}
log: {commit: 10ms}
load:
  - {region: eu, burst: {requests: 1000, at: 5s, for: 10s}}
  - {region: us, burst: {requests: 950, at: 24h1m, for: 10s}}
duration: 24h2m
wrong_denials: 0
