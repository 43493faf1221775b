name: a customer gets twice the limit for a moment
about: |
  A customer has used 9000 of 10000 tokens a month. Somebody doubles the limit,
  and takes it back 10 s later. Then 1000 more are there, and not another month.
limit: {rate: 10000, unit: month, algorithm: token_bucket}
regions: [eu, us]
network: {delay: 20ms}
log: {commit: 10ms}
load:
  - {region: us, burst: {requests: 90, at: 5s, for: 2s}, cost: 100}
  - {region: us, burst: {requests: 2, at: 601s, for: 5s}, cost: 100}
  - {region: us, burst: {requests: 60, at: 612s, for: 5s}, cost: 100}
events:
  - {at: 600s, do: raise}
  - {at: 610s, do: expire}
duration: 630s
wrong_denials: 0
