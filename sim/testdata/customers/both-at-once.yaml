name: one API key is used from two regions at the same time
about: |
  A client may make 100 requests a minute. It makes 45 in one second in each of
  two regions. All 90 are admitted.
limit: {rate: 100, unit: minute}
regions:
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: [eu, us], burst: {requests: 45, at: 1s, for: 1s}}
duration: 10s
wrong_denials: 0
