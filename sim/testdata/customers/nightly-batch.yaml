name: a nightly batch and the users of the day
about: |
  A customer may make a million requests a month. Its users make 5 a second in
  three regions, and at night a batch makes 20,000 in 100 s in one of them.
  Nobody is denied.
limit: {rate: 1000000, unit: month, algorithm: token_bucket}
regions:
  - ap
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {steady: 5}
  - {region: eu, burst: {requests: 20000, at: 30s, for: 100s}}
duration: 3m
wrong_denials: 0
