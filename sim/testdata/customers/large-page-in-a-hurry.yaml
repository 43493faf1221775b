name: a large page behind a gateway that waits 20 ms
about: |
  One page makes 90 requests in 200 ms, and the user may make 100 a minute. That
  is more than a region has of a new user, and its first lease takes longer
  than the gateway waits. The rule admits them (on_cold_start), and the lease
  pays. Nobody has more than the limit.
limit: {rate: 100, unit: minute, on_cold_start: admit}
regions:
  - eu
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
deadline: 20ms
load:
  - {region: us, burst: {requests: 90, at: 1s, for: 200ms}}
  - {region: us, burst: {requests: 15, at: 4s, for: 6s}}
  - {region: eu, burst: {requests: 4, at: 14s, for: 5s}}
duration: 20s
wrong_denials: 0
