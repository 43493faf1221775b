name: 40 requests every 3 s, in turns from two regions that are far apart
about: |
  50 requests are allowed in any second, as a sliding window. What one region
  has heard of the other is old when it has the next request.
limit: {rate: 50, unit: second, algorithm: sliding_window_log}
regions: [eu, us]
network: {delay: 75ms}
log: {commit: 10ms}
prefetch: true
load:
  - {region: us, burst: {requests: 40, at: 2s, for: 100ms}}
  - {region: us, burst: {requests: 40, at: 5s, for: 100ms}}
  - {region: eu, burst: {requests: 40, at: 8s, for: 100ms}}
  - {region: eu, burst: {requests: 40, at: 11s, for: 100ms}}
  - {region: us, burst: {requests: 40, at: 14s, for: 100ms}}
  - {region: us, burst: {requests: 40, at: 17s, for: 100ms}}
  - {region: eu, burst: {requests: 40, at: 20s, for: 100ms}}
  - {region: us, burst: {requests: 40, at: 23s, for: 100ms}}
duration: 25s
wrong_denials: 0
