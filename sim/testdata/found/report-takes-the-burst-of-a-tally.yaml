# generated from seed 410002238 at commit ad3df4e1a5fa
name: "random world"
about: "a report of usage from memory took the tally's whole burst, so a steady customer was denied"
seed: 410002238
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.2937449786716147}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 1}
prefetch: true
features:
  - "failovers to complete replicas"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "prefetching"
  - "repeated messages"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s, cost: [1, 2]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s, cost: [1, 2]}
