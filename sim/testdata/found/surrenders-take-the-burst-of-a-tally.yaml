name: "random world"
about: "recalls between two outages took the tally's whole burst, so a steady customer was denied"
seed: 400012072
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, weights: {ap: 1, eu: 5}, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
regions:
  - {name: ap, weight: 2, agents: 9}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.17194714677443812}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 1}
features:
  - "customers at half of their limits"
  - "failovers to complete replicas"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "planners that talk nonsense"
  - "repeated messages"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
  - "weights in a rule"
settle: 5s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1}
  - {region: eu, key: "client=ann", steady: 1}
  - {region: ap, key: "client=bob", steady: 0.002777777777777778}
