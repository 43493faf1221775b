name: users of a region that is cut off go on
about: |
  30 users in each of three regions make 20 requests a minute, and may make 100.
  us is cut off from the coordinators for 5 minutes. Nobody is denied: each
  region has its part of every limit without asking.
rules: |
  domain: shop
  descriptors:
    - key: user
      rate_limit: {unit: minute, requests_per_unit: 100}
keys:
  - {descriptor: {user: ap}, count: 30, name: asians}
  - {descriptor: {user: eu}, count: 30, name: europeans}
  - {descriptor: {user: us}, count: 30, name: americans}
regions: [ap, eu, us]
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: ap, key: asians, burst: {requests: 140, at: 0s, for: 7m}}
  - {region: eu, key: europeans, burst: {requests: 140, at: 0s, for: 7m}}
  - {region: us, key: americans, burst: {requests: 140, at: 0s, for: 7m}}
events:
  - {at: 30s, do: cut, region: us}
  - {at: 5m30s, do: mend, region: us}
duration: 7m
wrong_denials: 0
