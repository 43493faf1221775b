name: fifty new users with small limits
about: |
  Each user may make 20 requests a minute and makes 15 in 2 s, 25 users in
  each of two regions. All requests are admitted.
rules: |
  domain: shop
  descriptors:
    - key: user
      rate_limit: {unit: minute, requests_per_unit: 20}
keys:
  - {descriptor: {user: eu}, count: 25, name: europeans}
  - {descriptor: {user: us}, count: 25, name: americans}
regions:
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: eu, key: europeans, burst: {requests: 15, at: 1s, for: 2s}}
  - {region: us, key: americans, burst: {requests: 15, at: 1s, for: 2s}}
duration: 20s
wrong_denials: 0
