name: two large requests in two regions
about: |
  A team may use 1000 tokens a minute. One request costs 500 in us, and two
  seconds later another one costs 500 in eu. Both are admitted.
limit: {rate: 1000, unit: minute}
regions:
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 20ms}
log: {commit: 10ms}
prefetch: true
load:
  - {region: us, burst: {requests: 1, at: 1s, for: 1s}, cost: 500}
  - {region: eu, burst: {requests: 1, at: 3s, for: 1s}, cost: 500}
duration: 8s
wrong_denials: 0
