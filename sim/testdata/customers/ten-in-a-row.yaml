name: new users send ten requests in a row
about: |
  Ten requests a second are allowed. Each of 20 new users sends ten, one as soon
  as the one before is answered. The region has four tokens of its own. The
  others come from the pool and from the second region, and all are admitted.
rules: |
  domain: shop
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 10}}
keys:
  - {descriptor: {user: u}, count: 20}
regions: [eu, us]
network: {delay: 100us}
log: {commit: 1ms}
prefetch: true
load:
  - {region: us, burst: {requests: 1, at: 1s, for: 8s}, in_a_row: 10, pause: 500us}
duration: 10s
wrong_denials: 0
