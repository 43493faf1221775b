name: a job of 300 of 600 requests an hour, each time in another region
about: |
  A job runs every 33 minutes, where there is room. Until it comes back, the
  limit is refilled in all regions, and not only where nobody has used it.
limit: {rate: 600, unit: hour}
regions: [ap, eu, sa, us, za]
network: {delay: 20ms}
log: {commit: 10ms}
load:
  - {region: eu, burst: {requests: 300, at: 5s, for: 10s}}
  - {region: us, burst: {requests: 300, at: 1985s, for: 10s}}
  - {region: ap, burst: {requests: 300, at: 3965s, for: 10s}}
  - {region: za, burst: {requests: 300, at: 5945s, for: 10s}}
  - {region: sa, burst: {requests: 300, at: 7925s, for: 10s}}
  - {region: eu, burst: {requests: 300, at: 9905s, for: 10s}}
duration: 9930s
wrong_denials: 0
