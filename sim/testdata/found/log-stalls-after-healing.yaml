name: "random world"
about: "the simulated log went on stalling for 20 s after the healing, so the run ended before its usage was booked"
seed: 110100357
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, on_disconnect: allow, burst: 40, on_cold_start: admit}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 5/minute}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 2, agents: 2}
network: {loss: 0.01937465643358418, duplicate: 0.20400759628138923}
log: {commit: 5ms, jitter: 300ms, unknown: 0.16403949672472773}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, resets: 10s, limits: 3s}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "callers with deadlines"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "lost messages"
  - "lost proposals"
  - "on_cold_start: admit"
  - "on_disconnect: allow"
  - "on_store_failure: deny"
  - "overrides"
  - "partitions"
  - "refunds of rates"
  - "refunds without a reservation"
  - "renewals"
  - "repeated messages"
  - "settlements of rates"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
deadline: 200ms
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 10], afterwards: settle}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 10], afterwards: settle}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15], afterwards: settle}
  - {region: us, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 10], afterwards: settle}
  - {region: sa, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
heal: 48s
final: []
