name: "random world"
about: "an import that was proposed before cluster version 15 knows its plan only by size, and is committed after the upgrade"
seed: 794530773
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, burst: 20}}, {name: second, unit: second, requests_per_unit: 10}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 20/hour}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 1ms, loss: 0.18109046066267584, duplicate: 0.20339014809991668, held: 0.14478455059042927}
log: {commit: 5ms, jitter: 300ms, lost: 0.08027811634859475}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.4568616347517831, resets: 10s, outages: 10s, frozen: 0.5, lost_replies: 0.045014697249109295, kills: 10s, steps: 15s, nonsense: 0.005}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that stop as planned"
  - "an older cluster version that is upgraded"
  - "changes of plan"
  - "clocks that are set"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "erasures"
  - "failovers to complete replicas"
  - "frozen clocks"
  - "imported balances"
  - "killed agents"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure: deny"
  - "overrides"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "settlement marks that can be lost"
  - "small limits in several regions"
  - "stalls of stores with two agents"
  - "store outages"
  - "stores that lose data"
  - "two agents in each region"
  - "two rates in a rule"
  - "two small limits in a rule"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 15], [10s, 15], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3]}
  - {region: ap, key: "guest=bob", points: [[0s, 1], [10s, 1], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 5], [10s, 5], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: eu, key: "guest=bob", points: [[0s, 15], [10s, 15], [10s, 80], [10.25s, 80]], every: 10.25s}
heal: 48s
final: []
