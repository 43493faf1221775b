name: "random world"
about: "an agent's part shrank, so its fallback bucket counted as full and was evicted before the next outage"
seed: 77304944
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: leaky_bucket, enforcement: per_region, burst: 40, shape: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 2.5s, duplicate: 0.15697020700292647}
log: {jitter: 1ms, lost: 0.12573295110233604, unknown: 0.11115026570888281}
faults: {loyal: 0.7209834839130077, resets: 20s, steps: 15s}
features:
  - "agents that stop as planned"
  - "clocks that are set"
  - "enforcement: per_region"
  - "idle regions"
  - "leaky buckets"
  - "lost proposals"
  - "on_store_failure by default"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that lose data"
  - "stores that pause"
  - "two agents in each region"
  - "waiting callers"
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.1235480196183134}
  - {region: eu, key: "client=ann", steady: 1.9536154141107307}
  - {region: eu, key: "client=bob", steady: 1.992794593388231}
