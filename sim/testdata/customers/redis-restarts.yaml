name: Redis restarts and has lost everything
about: |
  30 users in each of two regions make 40 requests a minute, and may make 60.
  The Redis of one region loses its data. Nobody knows what was left there, so
  it counts as used, and some users are denied until more has come. With this
  seed no agent has seen the old Redis go, so all are denied for eleven seconds.
rules: |
  domain: shop
  descriptors:
    - key: user
      rate_limit: {unit: minute, requests_per_unit: 60}
keys:
  - {descriptor: {user: eu}, count: 30, name: europeans}
  - {descriptor: {user: us}, count: 30, name: americans}
regions:
  - {name: eu, agents: 2}
  - {name: us, agents: 2}
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: eu, key: europeans, burst: {requests: 120, at: 0s, for: 3m}}
  - {region: us, key: americans, burst: {requests: 120, at: 0s, for: 3m}}
events:
  - {at: 60s, do: reset, region: eu}
duration: 3m
wrong_denials: 300
