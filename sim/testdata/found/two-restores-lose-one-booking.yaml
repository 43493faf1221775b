name: "random world"
about: "a booking that a restore has lost is missing from the next backup too, so a second restore books it again"
seed: 683411483
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_disconnect: deny, burst: 2}}, {name: second, unit: second, requests_per_unit: 2}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 2ms, loss: 0.1454850712856026, duplicate: 0.12380646363011022, late: 0.04198525565056669}
log: {commit: 1ms, jitter: 40ms, lost: 0.11649352742355067}
faults: {elections: 3s, partitions: 5s, lost_replies: 0.024151301660151184, limits: 3s, nonsense: 0.05}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "callers with deadlines"
  - "changes of plan"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "elections"
  - "erasures"
  - "holds of a few seconds"
  - "imported balances"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "no faults that lose charges"
  - "on_disconnect: deny"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random for customers"
  - "prepaid budgets"
  - "removed records"
  - "repeated messages"
  - "restores of a backup"
  - "settlement marks that can be lost"
  - "small limits in several regions"
  - "stalls of stores with two agents"
  - "temporary limits"
  - "top-ups"
  - "two agents in each region"
  - "two small limits in a rule"
  - "waiting callers"
deadline: 200ms
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.05], [10s, 0.05], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=ann", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 0.05], [10s, 0.05], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: sa, key: "client=ann", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: sa, key: "client=bob", points: [[0s, 0.05], [10s, 0.05], [10s, 8], [10.25s, 8]], every: 10.25s}
heal: 48s
final: []
