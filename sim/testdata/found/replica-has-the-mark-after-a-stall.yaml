name: "random world"
about: "The reply to a settlement is lost, the store stalls, and a complete replica takes over with its mark and its receipt."
seed: 875000721
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, enforcement: per_region, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 1ms, loss: 0.23317499872592465}
log: {commit: 1ms, jitter: 300ms, lost: 0.12423376910441034}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.7405338022249709, partitions: 5s, lost_replies: 0.013903754991173613, steps: 15s, limits: 3s, nonsense: 1}
prefetch: true
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "a plan with overage"
  - "changes of plan"
  - "clients that give up or crash"
  - "clocks that are set"
  - "cold_start_wait"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "elections"
  - "enforcement: per_region"
  - "failovers to complete replicas"
  - "holds of a few seconds"
  - "idle regions"
  - "imported balances"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed regions"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "temporary limits"
  - "temporary limits that expire"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
heal: 48s
final: []
