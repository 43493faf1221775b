name: a region is added while customers go on
about: |
  An operator adds a third region, and half of the requests of 40 users come to
  it 30 s later. Each user may make 60 requests a minute, and the busiest one
  makes about 40. Nobody notices.
rules: |
  domain: shop
  descriptors:
    - key: user
      rate_limit: {unit: minute, requests_per_unit: 60}
keys:
  - {descriptor: {user: u}, count: 40, name: users}
regions: [eu, us, {name: ap, agents: 2}]
network: {delay: 40ms}
load:
  - {region: eu, key: users, step: {from: 1.4, to: 0.7, at: 60s}}
  - {region: us, key: users, step: {from: 1.4, to: 0.7, at: 60s}}
  - {region: ap, key: users, step: {from: 0, to: 1.4, at: 60s}}
events:
  - {at: 30s, do: join, region: ap}
duration: 2m
wrong_denials: 0
