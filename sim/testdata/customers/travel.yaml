name: a user moves to another region
about: |
  A user may make 100 requests a minute. The user makes 40 in one second in eu
  and, 3 s later, 40 in one second in us. All 80 are admitted.
limit: {rate: 100, unit: minute}
regions:
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: eu, burst: {requests: 40, at: 1s, for: 1s}}
  - {region: us, burst: {requests: 40, at: 5s, for: 1s}}
duration: 12s
wrong_denials: 0
