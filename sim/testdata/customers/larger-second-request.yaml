name: a request of 20,000 tokens, and then one of 30,000
about: |
  A team may use 100,000 tokens a minute. Its second prompt costs more than is
  left in the region, though the bucket there is still more than half full.
limit: {rate: 100000, unit: minute}
regions: [eu, us]
network: {delay: 20ms}
log: {commit: 10ms}
load:
  - {region: us, burst: {requests: 1, at: 2s, for: 1s}, cost: 20000}
  - {region: us, burst: {requests: 1, at: 5s, for: 1s}, cost: 30000}
duration: 10s
wrong_denials: 0
