name: "random world"
about: "the books closed the account of an old key in the run's last moment, before any region could hear of it"
seed: 252003467
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, on_disconnect: allow, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 80ms, late: 0.04814741359040571}
log: {unknown: 0.02216820308197556}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.26179283382051877, partitions: 5s, lost_replies: 0.06628305070763252}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "callers with deadlines"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "elections"
  - "erasures"
  - "late messages"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_disconnect: allow"
  - "on_store_failure: deny"
  - "partitions"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "steady demand after the healing"
  - "top-ups that are taken back"
wake_after: 22s
deadline: 200ms
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 10.928525356791393}
  - {region: ap, key: "client=bob", steady: 0.0360901874049091}
  - {region: eu, key: "client=ann", steady: 6.71601389901213}
  - {region: eu, key: "client=bob", steady: 2.7417488444533156}
  - {region: us, key: "client=ann", steady: 0.6463597893930695}
  - {region: us, key: "client=bob", steady: 16.399695840032802}
  - {region: sa, key: "client=ann", steady: 33.472664394174544}
  - {region: sa, key: "client=bob", steady: 15.425755772690227}
