name: half of a small limit is used here, and the rest there
about: |
  A user may make 20 requests an hour. The user makes 10 at once in us and, a
  second later, 10 at once in eu. At most one is
  denied.
limit: {rate: 20, unit: hour}
regions:
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 20ms}
log: {commit: 10ms}
prefetch: true
load:
  - {region: us, burst: {requests: 10, at: 1s, for: 50ms}}
  - {region: eu, burst: {requests: 10, at: 2s, for: 50ms}}
duration: 8s
wrong_denials: 1
