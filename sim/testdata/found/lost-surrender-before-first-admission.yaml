# generated from seed 573000564 at commit 6704cf4ccd43
name: "random world"
about: "a lagging replica lost the surrender of a key without admissions, and the checker excused only keys with some"
seed: 573000564
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, weights: {ap: 1, eu: 5}, burst: 20}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 400ms, loss: 0.20550042462660145, duplicate: 0.22711676746016604, late: 0.013460455000090667}
log: {commit: 5ms, jitter: 1ms, lost: 0.00572096391855903}
clocks: {drift_ppm: 4900}
faults: {resets: 20s, nonsense: 0.05}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that stop as planned"
  - "anchors"
  - "callers with deadlines"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "erasures"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "imported balances"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: deny"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "repeated messages"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "slow stores"
  - "small limits in several regions"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "stores that pause"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 35s
deadline: 20ms
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2.5], [10s, 2.5], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2.5], [10s, 2.5], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.5], [10s, 0.5], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 2.5], [10s, 2.5], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: us, key: "client=ann", points: [[0s, 7.5], [10s, 7.5], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 2.5], [10s, 2.5], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: sa, key: "client=ann", points: [[0s, 7.5], [10s, 7.5], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 0.5], [10s, 0.5], [10s, 80], [10.25s, 80]], every: 10.25s}
heal: 48s
final: []
