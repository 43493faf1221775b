name: "shares that no lease can move"
about: >-
  The failed region holds little of a sliding window, and most free slots are in the standing share of a third
  region. No lease can move these, so the region to which a customer has moved needs the advice to charge.
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
keys:
  - {domain: api, descriptor: {client: ann}}
regions:
  - {name: us, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: ap, weight: 4, agents: 2}
network: {delay: 80ms}
features:
  - "customers who move"
  - "steady customers through outages"
settle: 5s
duration: 32s
load:
  - {region: us, key: "client=ann", points: [[0s, 0.1]]}
events:
  - {at: 1s, do: outage, region: ap}
  - {at: 10s, do: back, region: ap}
  - {at: 12s, do: outage, region: us}
