name: a small daily budget is spent to the last request
about: |
  A team may make 100 requests a day. us makes half of them at once, and eu the
  other half some seconds later. All are admitted: eu gets the last token too.
limit: {rate: 100, unit: day, algorithm: token_bucket}
regions:
  - eu
  - us
network: {delay: 5ms}
log: {commit: 5ms}
load:
  - {region: us, burst: {requests: 50, at: 1s, for: 100ms}}
  - {region: eu, burst: {requests: 50, at: 4s, for: 100ms}}
duration: 15s
wrong_denials: 0
