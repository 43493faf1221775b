name: clients that retry at once
about: |
  An API key may make 600 requests a minute. Its service sends three times as
  much for 20 s, since every request that fails is sent again at once. When that
  is over, the key has its limit again, and everything is admitted.
limit: {rate: 600, unit: minute}
regions:
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: eu, steady: 240/minute}
  - {region: us, steady: 240/minute}
  - {region: us, burst: {requests: 1800, at: 60s, for: 20s}}
duration: 3m
wrong_denials: 100
