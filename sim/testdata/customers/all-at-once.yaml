name: a customer uses the whole minute at once
about: |
  A client may make 1000 requests a minute. It makes all of them within 100 ms,
  in one of three regions. All 1000 are admitted.
limit: {rate: 1000, unit: minute}
regions:
  - ap
  - eu
  - {name: us, agents: 2}
network: {delay: 40ms}
log: {commit: 40ms}
load:
  - {region: us, burst: {requests: 1000, at: 1s, for: 100ms}}
duration: 10s
wrong_denials: 0
