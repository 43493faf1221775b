name: "random world"
seed: 866000611
about: "a billing date moves the start of an unused period past the last request under a larger plan, which the auditor still expects"
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 80ms, held: 0.6967518649286533}
log: {jitter: 40ms, unknown: 0.0022584240545035386}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, outages: 10s, lost_replies: 0.018519621440372825, nonsense: 1}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "anchors"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "enforcement: per_region"
  - "erasures"
  - "failovers to complete replicas"
  - "fixed windows"
  - "holds of a few seconds"
  - "imported balances"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "refunds without a reservation"
  - "removed regions"
  - "resets of rates"
  - "resets that are removed"
  - "restores of a backup"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "top-ups"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 55s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.08605678931902772}
  - {region: ap, key: "client=bob", steady: 0.09290283516176895}
  - {region: eu, key: "client=ann", steady: 0.045935291218759514}
  - {region: eu, key: "client=bob", steady: 0.07654744949583599}
  - {region: us, key: "client=ann", steady: 0.024499084614912698}
  - {region: us, key: "client=bob", steady: 0.12922551407474364}
