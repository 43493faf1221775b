name: "random world"
about: "the checker judged a payment of the pool at the time of its entry, but by the smaller debt at its commit"
seed: 360000209
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, burst: 10}}, {name: second, unit: second, requests_per_unit: 2}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 1ms}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.009457636541813398}
features:
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "small limits in several regions"
  - "store outages"
  - "two small limits in a rule"
wake_after: 22s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.5], [10s, 0.5], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.5], [10s, 0.5], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 2.5], [10s, 2.5], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 7.5], [10s, 7.5], [10s, 40], [10.25s, 40]], every: 10.25s}
