# generated from seed 733002129 at commit bc368ec4
name: "random world"
about: "after a failover, a level from before the lease of a fixed window made a tally start empty"
seed: 733002129
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0.1, weights: {ap: 4, eu: 1}}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 8}
network: {delay: 75ms, jitter: 2ms}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.07758544044483862}
features:
  - "a single region"
  - "callers with deadlines"
  - "customers who share a limit"
  - "failovers to complete replicas"
  - "fixed windows"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "up to twelve agents in a region"
  - "weights in a rule"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.4068176653878742}
  - {region: ap, key: "client=bob", steady: 0.4284719854786154}
