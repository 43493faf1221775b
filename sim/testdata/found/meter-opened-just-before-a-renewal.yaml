# generated from seed 868001112
name: "random world"
about: "a meter is opened while a renewal is in flight, and has no period for it to close"
seed: 868001112
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {jitter: 2ms}
log: {jitter: 300ms, unknown: 0.14522282267385053}
faults: {resets: 20s, outages: 10s, lost_replies: 0.03754502655036277, nonsense: 0.5}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "anchors"
  - "clients that give up or crash"
  - "customers with several accounts"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "erasures"
  - "failovers to lagging replicas"
  - "idle regions"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "stalls of stores with two agents"
  - "store outages"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 39s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
heal: 19s
final: []
