name: 600 of 1000 requests an hour at once, again and again
about: |
  A job makes 600 requests within 200 ms, and comes back when they are refilled.
  The last rushes are admitted like the first one.
limit: {rate: 1000, unit: hour}
regions: [ap, {name: eu, agents: 2}, us]
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: eu, burst: {requests: 600, at: 5s, for: 200ms}}
  - {region: eu, burst: {requests: 600, at: 4005s, for: 200ms}}
  - {region: eu, burst: {requests: 600, at: 8005s, for: 200ms}}
  - {region: eu, burst: {requests: 600, at: 12005s, for: 200ms}}
duration: 12020s
wrong_denials: 0
