name: "random world"
about: "a region that has not heard of a lower limit surrenders its old share, and another region spends it"
seed: 883000235
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 2ms, late: 0.06350687940014113, held: 0.8528574294275194}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 15s, lost_replies: 0.04565257463912892, limits: 8s, nonsense: 0.5}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "callers with deadlines"
  - "changes of plan"
  - "commands that change plans"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "elections"
  - "fixed windows"
  - "idle regions"
  - "imported balances"
  - "late messages"
  - "lost replies of stores"
  - "no faults that lose charges"
  - "on_store_failure: deny"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "temporary limits"
  - "temporary limits that expire"
  - "top-ups"
  - "two agents in each region"
wake_after: 35s
deadline: 20ms
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
heal: 48s
final: []
