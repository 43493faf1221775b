name: steady use, and 500 requests more every 30 s, each time in another region
about: |
  100 requests a second are allowed, and 1000 at once. The customer needs 69 a
  second and saves up for his rushes.
limit: {rate: 100, unit: second, burst: 1000}
regions: [ap, eu, us]
network: {delay: 20ms}
log: {commit: 20ms}
prefetch: true
load:
  - {steady: 23}
  - {region: ap, burst: {requests: 500, at: 10s, for: 2s}}
  - {region: eu, burst: {requests: 500, at: 40s, for: 2s}}
  - {region: us, burst: {requests: 500, at: 70s, for: 2s}}
  - {region: ap, burst: {requests: 500, at: 100s, for: 2s}}
duration: 130s
wrong_denials: 0
