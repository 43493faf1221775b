name: a new user opens a page
about: |
  One page makes 32 requests in 100 ms, and the user may make 100 a minute.
  Nobody has asked for this user before, so no region has a lease. All 32 are
  admitted.
limit: {rate: 100, unit: minute}
regions:
  - eu
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: us, burst: {requests: 32, at: 1s, for: 100ms}}
duration: 10s
wrong_denials: 0
