name: pages of 15 requests, in turns from five regions
about: |
  20 requests a second are allowed, and a user opens a page of 15 every 3 s,
  each time in another region. A request may be denied now and then, but that is
  no reason to deny the next page.
limit: {rate: 20, unit: second}
regions: [ap, eu, sa, us, za]
network: {delay: 75ms}
log: {commit: 20ms}
prefetch: true
load:
  - {region: ap, burst: {requests: 15, at: 2000ms, for: 400ms}}
  - {region: eu, burst: {requests: 15, at: 5000ms, for: 400ms}}
  - {region: sa, burst: {requests: 15, at: 8000ms, for: 400ms}}
  - {region: us, burst: {requests: 15, at: 11000ms, for: 400ms}}
  - {region: za, burst: {requests: 15, at: 14000ms, for: 400ms}}
  - {region: ap, burst: {requests: 15, at: 17000ms, for: 400ms}}
  - {region: eu, burst: {requests: 15, at: 20000ms, for: 400ms}}
  - {region: sa, burst: {requests: 15, at: 23000ms, for: 400ms}}
  - {region: us, burst: {requests: 15, at: 26000ms, for: 400ms}}
  - {region: za, burst: {requests: 15, at: 29000ms, for: 400ms}}
  - {region: ap, burst: {requests: 15, at: 32000ms, for: 400ms}}
  - {region: eu, burst: {requests: 15, at: 35000ms, for: 400ms}}
  - {region: sa, burst: {requests: 15, at: 38000ms, for: 400ms}}
  - {region: us, burst: {requests: 15, at: 41000ms, for: 400ms}}
  - {region: za, burst: {requests: 15, at: 44000ms, for: 400ms}}
  - {region: ap, burst: {requests: 15, at: 47000ms, for: 400ms}}
  - {region: eu, burst: {requests: 15, at: 50000ms, for: 400ms}}
  - {region: sa, burst: {requests: 15, at: 53000ms, for: 400ms}}
  - {region: us, burst: {requests: 15, at: 56000ms, for: 400ms}}
  - {region: za, burst: {requests: 15, at: 59000ms, for: 400ms}}
  - {region: ap, burst: {requests: 15, at: 62000ms, for: 400ms}}
  - {region: eu, burst: {requests: 15, at: 65000ms, for: 400ms}}
  - {region: sa, burst: {requests: 15, at: 68000ms, for: 400ms}}
  - {region: us, burst: {requests: 15, at: 71000ms, for: 400ms}}
  - {region: za, burst: {requests: 15, at: 74000ms, for: 400ms}}
  - {region: ap, burst: {requests: 15, at: 77000ms, for: 400ms}}
  - {region: eu, burst: {requests: 15, at: 80000ms, for: 400ms}}
  - {region: sa, burst: {requests: 15, at: 83000ms, for: 400ms}}
  - {region: us, burst: {requests: 15, at: 86000ms, for: 400ms}}
  - {region: za, burst: {requests: 15, at: 89000ms, for: 400ms}}
duration: 95s
wrong_denials: 4
