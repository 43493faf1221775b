# generated from seed 573000063 at commit 6704cf4ccd43
name: "random world"
about: "a budget was renamed, removed and added again while a region had its first name, and the checker expected the books to reserve that region's allowance"
seed: 573000063
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, on_store_failure: local_full, standing_share: 0.3, burst: 40, shape: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 100/second}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 2ms, duplicate: 0.16419676281416315, late: 0.08668925970578856}
log: {commit: 5ms, lost: 0.04892563050883023}
clocks: {drift_ppm: 4900}
faults: {resets: 10s, lost_replies: 0.03570599664757736, edits: 15s, nonsense: 0.5}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "changes of plan"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "erasures"
  - "failovers to lagging replicas"
  - "late messages"
  - "leaky buckets"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "max_debt"
  - "merged accounts"
  - "on_store_failure: local_full"
  - "overrides"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "rates that are removed and come back"
  - "refunds of rates"
  - "refunds without a reservation"
  - "repeated messages"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "slow stores"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 35s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 40], afterwards: refund}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 40], afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: leaky_bucket, on_store_failure: local_full, standing_share: 0.8, burst: 4, shape: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: leaky_bucket, on_store_failure: local_full, standing_share: 0.6, burst: 20, shape: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, on_store_failure: local_full, standing_share: 0.8, burst: 40, shape: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: leaky_bucket, on_store_failure: local_full, standing_share: 0.9, burst: 4, shape: true}}}
heal: 48s
final: []
