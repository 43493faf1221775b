name: "random world"
about: "an excess refund of cluster version 4 capped a refund after the upgrade"
seed: 85202154
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, burst: 600}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 13, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 2ms, loss: 0.07362872246303989, duplicate: 0.0633884530642273}
log: {commit: 1ms, jitter: 300ms, unknown: 0.11079420029765197}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.4470425956955837, partitions: 5s, resets: 20s}
prefetch: true
cluster_version: 4
explore: true
features:
  - "agents that stop as planned"
  - "an older cluster version that is upgraded"
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "elections"
  - "idle regions"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: deny"
  - "partitions"
  - "prefetching"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of budgets"
  - "restores of a backup"
  - "slow stores"
  - "stores that lose data"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
heal: 48s
final: []
