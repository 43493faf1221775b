name: one API key is used from three regions at the same time
about: |
  A client may make 300 requests a minute. It makes 90 in two seconds in each of
  three regions. All 270 are admitted.
limit: {rate: 300, unit: minute}
regions:
  - {name: ap, agents: 2}
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {burst: {requests: 90, at: 1s, for: 2s}}
duration: 12s
wrong_denials: 0
