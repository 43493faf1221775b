name: "random world"
about: "the checker counted requests of a new month in the old one, which the books had yet to close"
seed: 328
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.3, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 1, agents: 1}
network: {delay: 1ms, jitter: 400ms}
log: {commit: 5ms, jitter: 40ms, unknown: 0.030807023777562417}
faults: {partitions: 5s, lost_replies: 0.05095795676890831, limits: 8s, nonsense: 1}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "anchors"
  - "callers with deadlines"
  - "customers with their own limits"
  - "days that pass at once"
  - "erasures"
  - "imported balances"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "no faults that lose charges"
  - "on_store_failure: allow"
  - "partitions"
  - "planners that talk nonsense"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "restores of a backup"
  - "settlements of rates"
  - "temporary limits"
  - "top-ups"
wake_after: 22s
deadline: 20ms
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: settle}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: settle}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: settle}
heal: 48s
final: []
