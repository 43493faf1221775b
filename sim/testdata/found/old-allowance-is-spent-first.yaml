name: "random world"
about: "the checker blamed a region that knew of a lower budget for the old allowance that a partitioned one had spent just before"
seed: 360002083
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, burst: 10}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 2ms, duplicate: 0.2644462512063553}
log: {commit: 1ms, jitter: 40ms, lost: 0.12896071377943605, unknown: 0.19810633493672603}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, limits: 3s}
company: true
features:
  - "a company"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure by default"
  - "partitions"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "small limits in several regions"
  - "stalls of stores with two agents"
  - "stores that pause"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: eu, key: "client=ann", points: [[0s, 5], [10s, 5], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.33333333333333337], [10s, 0.33333333333333337], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: us, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 40], [10.25s, 40]], every: 10.25s}
heal: 48s
final: []
