name: "random world"
about: "one of four regions books first after a quick restore, at the backup's time, so the gap ends early, and copies from before the restore are booked"
seed: 110100108
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0, weights: {ap: 1, eu: 5}}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {jitter: 80ms, late: 0.041007352819184044}
log: {commit: 1ms, jitter: 40ms, unknown: 0.10622133373615356}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.994679203440161, partitions: 15s, resets: 20s, nonsense: 0.5}
company: true
features:
  - "a company"
  - "callers with deadlines"
  - "changes of plan"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "resets of rates"
  - "resets that are removed"
  - "restores of a backup"
  - "rushes during a rename"
  - "settlements of rates"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15], afterwards: settle}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15], afterwards: settle}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
heal: 48s
final: []
