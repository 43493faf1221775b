name: a user with two limits is busy in two regions
about: |
  A user may make 100 requests in a minute and 300 in an hour, and makes 45 at
  once in each of two regions. All 90 are admitted.
rules: |
  domain: shop
  descriptors:
    - key: user
      rate_limits:
        - {name: minute, unit: minute, requests_per_unit: 100, quota: {algorithm: sliding_window_log}}
        - {name: hour, unit: hour, requests_per_unit: 300, quota: {algorithm: sliding_window_log}}
keys:
  - {domain: shop, descriptor: {user: ann}}
regions: [eu, us]
network: {delay: 20ms}
log: {commit: 10ms}
load:
  - {region: [eu, us], burst: {requests: 45, at: 1s, for: 100ms}}
duration: 8s
wrong_denials: 0
