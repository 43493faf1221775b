# generated from seed 440009087 at commit devel
name: "random world"
about: "the leader waived unpaid hits of a client who spent the whole limit, so the excess grew with the outage"
seed: 440009087
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, burst: 2}}, {name: second, unit: second, requests_per_unit: 10}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 2}
network: {delay: 20ms}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 0.005}
features:
  - "a single region"
  - "agents that renew every second"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "two small limits in a rule"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 1], [10s, 1], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.2], [10s, 0.2], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
heal: 48s
final: []
