name: "random world"
about: "after a restore and several renames, a request under a former key does not choose the plan"
seed: 1577
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: leaky_bucket, on_store_failure: local, standing_share: 0.9, cold_start_wait: 0s, burst: 40, shape: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, loss: 0.2216048415890802, late: 0.013116807010259458}
log: {jitter: 40ms, unknown: 0.04983699892879739}
faults: {partitions: 5s, resets: 20s, outages: 10s, frozen: 0.5}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "changes of plan"
  - "cold_start_wait"
  - "days that pass at once"
  - "edits of a tariff"
  - "frozen clocks"
  - "idle regions"
  - "imported balances"
  - "late messages"
  - "leaky buckets"
  - "lost messages"
  - "lost proposals"
  - "merged accounts"
  - "on_cold_start: admit"
  - "on_store_failure: local"
  - "partitions"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "resets of customers"
  - "restores of a backup"
  - "settlements of rates"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: settle}
heal: 48s
final:
  - {region: ap, key: "client=bob", steady: 1.192903932254199}
  - {region: eu, key: "client=ann", steady: 0.7352056911022062}
  - {region: us, key: "client=ann", steady: 0.5746897402099673}
