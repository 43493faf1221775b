name: a page uses nearly the whole second at once
about: |
  A client may make 100 requests a second. A page makes 90 of them within
  100 ms, in one of three regions, where 30 are at hand. All 90 are admitted.
limit: {rate: 100, unit: second}
regions:
  - ap
  - eu
  - {name: us, agents: 2}
network: {delay: 40ms}
log: {commit: 20ms}
prefetch: true
load:
  - {region: us, burst: {requests: 90, at: 1s, for: 100ms}}
duration: 5s
wrong_denials: 0
