name: a daily budget is spent in two regions, one after the other
about: |
  A team may make 1,000 requests a day. us uses half of them within a minute and
  stops. 30 s later eu wants the rest, and gets it.
limit: {rate: 1000, unit: day, algorithm: token_bucket}
regions:
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: us, burst: {requests: 500, at: 1s, for: 59s}}
  - {region: eu, burst: {requests: 500, at: 90s, for: 59s}}
duration: 3m
wrong_denials: 0
