name: everything is restarted, one after the other
about: |
  30 users in each of two regions make 40 requests a minute, and may make 60.
  All agents and the leader are replaced in turn. Nobody is denied.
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
  - {at: 60s, do: kill, region: eu}
  - {at: 75s, do: kill, region: eu}
  - {at: 90s, do: kill, region: us}
  - {at: 105s, do: kill, region: us}
  - {at: 120s, do: elect}
duration: 3m
wrong_denials: 0
