name: the first request of a new team is a large one
about: |
  A team may use 400 tokens an hour. Its first request costs 300, more
  than the standing share of its region, and ten smaller ones follow. All are
  admitted.
limit: {rate: 400, unit: hour}
regions:
  - eu
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: us, burst: {requests: 1, at: 1s, for: 1s}, cost: 300}
  - {region: us, burst: {requests: 10, at: 3s, for: 10s}, cost: [1, 9]}
duration: 20s
wrong_denials: 0
