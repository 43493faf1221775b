name: a batch of 85 model calls every minute, in turns from two regions
about: |
  100,000 tokens a minute are allowed, and a batch needs 90,000 of them at once.
  Until the next one comes, in the other region, the limit is refilled.
limit: {rate: 100000, unit: minute}
regions: [{name: eu, agents: 2}, {name: us, agents: 2}]
network: {delay: 5ms}
log: {commit: 10ms}
prefetch: true
load:
  - {region: eu, burst: {requests: 85, at: 5s, for: 100ms}, cost: [100, 2000]}
  - {region: us, burst: {requests: 85, at: 65s, for: 100ms}, cost: [100, 2000]}
  - {region: eu, burst: {requests: 85, at: 125s, for: 100ms}, cost: [100, 2000]}
  - {region: us, burst: {requests: 85, at: 185s, for: 100ms}, cost: [100, 2000]}
  - {region: eu, burst: {requests: 85, at: 245s, for: 100ms}, cost: [100, 2000]}
  - {region: us, burst: {requests: 85, at: 305s, for: 100ms}, cost: [100, 2000]}
  - {region: eu, burst: {requests: 85, at: 365s, for: 100ms}, cost: [100, 2000]}
  - {region: us, burst: {requests: 85, at: 425s, for: 100ms}, cost: [100, 2000]}
  - {region: eu, burst: {requests: 85, at: 485s, for: 100ms}, cost: [100, 2000]}
  - {region: us, burst: {requests: 85, at: 545s, for: 100ms}, cost: [100, 2000]}
duration: 560s
wrong_denials: 5000
