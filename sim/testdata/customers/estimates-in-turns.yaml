name: model calls whose estimates are settled, steadily in eu and now and then in us
about: |
  100,000 tokens a minute are allowed. eu makes 5 calls a minute, and us
  makes 10 at once every 75 s. Between them the limit is refilled, wherever
  its tokens are.
limit: {rate: 100000, unit: minute, max_debt: 10000}
regions: [eu, us]
network: {delay: 5ms}
log: {commit: 10ms}
prefetch: true
load:
  - {region: eu, steady: 5/minute, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 20s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 95s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 170s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 245s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 320s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 395s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 470s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 545s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 620s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 695s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 770s, for: 5s}, cost: [1000, 10000], afterwards: settle}
  - {region: us, burst: {requests: 10, at: 845s, for: 5s}, cost: [1000, 10000], afterwards: settle}
duration: 930s
wrong_denials: 0
