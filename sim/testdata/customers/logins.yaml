name: logins of a region that is cut off
about: |
  A user may log in 5 times a minute. 20 users in each of three regions log in
  three times, two minutes apart, while us is cut off from the coordinators.
  Nobody is denied: each region has a whole login of every user without asking.
rules: |
  domain: shop
  descriptors:
    - key: user
      rate_limit: {unit: minute, requests_per_unit: 5}
keys:
  - {descriptor: {user: ap}, count: 20, name: asians}
  - {descriptor: {user: eu}, count: 20, name: europeans}
  - {descriptor: {user: us}, count: 20, name: americans}
regions: [ap, eu, us]
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: ap, key: asians, burst: {requests: 1, at: 60s, for: 30s}}
  - {region: eu, key: europeans, burst: {requests: 1, at: 60s, for: 30s}}
  - {region: us, key: americans, burst: {requests: 1, at: 60s, for: 30s}}
  - {region: ap, key: asians, burst: {requests: 1, at: 3m, for: 30s}}
  - {region: eu, key: europeans, burst: {requests: 1, at: 3m, for: 30s}}
  - {region: us, key: americans, burst: {requests: 1, at: 3m, for: 30s}}
  - {region: ap, key: asians, burst: {requests: 1, at: 4m40s, for: 30s}}
  - {region: eu, key: europeans, burst: {requests: 1, at: 4m40s, for: 30s}}
  - {region: us, key: americans, burst: {requests: 1, at: 4m40s, for: 30s}}
events:
  - {at: 30s, do: cut, region: us}
  - {at: 5m20s, do: mend, region: us}
duration: 5m30s
wrong_denials: 0
