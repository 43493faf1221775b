name: a new user spends a daily budget at once
about: |
  A user may make 20 requests a day and makes all of them in 2 s. All are
  admitted, although half of them are the standing share of eu.
limit: {rate: 20, unit: day, algorithm: token_bucket}
regions:
  - eu
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: us, burst: {requests: 20, at: 1s, for: 2s}}
duration: 10s
wrong_denials: 0
