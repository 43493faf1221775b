# generated from seed 410001566 at commit ad3df4e1a5fa
name: "random world"
about: "an entry had a batch and a handover, and the auditor expected the batch to cap for both"
seed: 410001566
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.9, on_disconnect: allow, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 4}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 1.5s, held: 0.005198816961534569}
log: {jitter: 40ms, unknown: 0.01138911282254187}
faults: {partitions: 15s, resets: 10s, limits: 8s}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "anchors"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "erasures"
  - "lost proposals"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "own rates"
  - "partitions"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "renewals"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "stores that lose data"
  - "temporary limits"
  - "top-ups that are taken back"
  - "up to twelve agents in a region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
heal: 48s
final: []
