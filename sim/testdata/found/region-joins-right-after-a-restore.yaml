# generated from seed 410001562 at commit ad3df4e1a5fa
name: "random world"
about: "a region joined before any had reconnected to a restored cluster, and the auditor did not count the other's part twice"
seed: 410001562
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, burst: 60}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 88, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 1ms, loss: 0.019714101577152393, duplicate: 0.10017852881617896}
log: {commit: 1ms, jitter: 1ms, lost: 0.00821252193779789}
faults: {loyal: 0.2293536632197234, outages: 10s}
prefetch: true
explore: true
features:
  - "a region that joins"
  - "agents that renew every second"
  - "budgets"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "own rates"
  - "planners that wish at random"
  - "prefetching"
  - "repeated messages"
  - "restores of a backup"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
events:
  - {at: 19s, do: join, region: eu}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 6.645187355109261}
  - {region: ap, key: "client=bob", steady: 39.61600023633938}
  - {region: eu, key: "client=ann", steady: 25.60835133459189}
  - {region: eu, key: "client=bob", steady: 56.72040870248716}
