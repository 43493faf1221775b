name: pages of 7 requests, in turns from two regions
about: |
  100 requests a minute are allowed, and 10 at once. A user opens a page every
  10 s, and DNS sends him to another region each time.
limit: {rate: 100, unit: minute, burst: 10}
regions: [eu, us]
network: {delay: 20ms}
log: {commit: 10ms}
load:
  - {region: eu, burst: {requests: 7, at: 5s, for: 200ms}}
  - {region: us, burst: {requests: 7, at: 15s, for: 200ms}}
  - {region: eu, burst: {requests: 7, at: 25s, for: 200ms}}
  - {region: us, burst: {requests: 7, at: 35s, for: 200ms}}
  - {region: eu, burst: {requests: 7, at: 45s, for: 200ms}}
  - {region: us, burst: {requests: 7, at: 55s, for: 200ms}}
  - {region: eu, burst: {requests: 7, at: 65s, for: 200ms}}
  - {region: us, burst: {requests: 7, at: 75s, for: 200ms}}
duration: 90s
wrong_denials: 0
