# generated from seed 871001637 at commit cd9afddaf163
name: "random world"
about: "an agent saw a custom limit only under a plan with overage, and admitted by the old limit of a smaller plan without its store"
seed: 871001637
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {delay: 75ms, loss: 0.06951040237107962, late: 0.04037383480100512, held: 0.9687679420464288}
log: {commit: 5ms, lost: 0.042009624406260354}
faults: {partitions: 15s, resets: 20s, outages: 10s, frozen: 0.5, limits: 8s, nonsense: 0.5}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "a plan with overage"
  - "agents killed amid settlements"
  - "agents that renew every second"
  - "anchors"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of what a meter counts"
  - "erasures"
  - "failovers to complete replicas"
  - "frozen clocks"
  - "holds of a few seconds"
  - "late messages"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random for customers"
  - "refunds without a reservation"
  - "removed records"
  - "removed regions"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "sliding windows"
  - "slow stores"
  - "stalls of stores with two agents"
  - "store outages"
  - "stores that lose data"
  - "stores that pause"
  - "temporary limits"
  - "temporary limits that expire"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
heal: 48s
final: []
