name: "random world"
about: "a refund waits for its cost, and so does not make the year unused"
seed: 883001510
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local_full, burst: 2}}, {name: second, unit: second, requests_per_unit: 20}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 60/second}
regions:
  - {name: ap, weight: 2, agents: 7}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 2, agents: 2}
  - {name: af, weight: 1, agents: 2}
  - {name: au, weight: 2, agents: 2}
  - {name: br, weight: 3, agents: 2}
  - {name: ca, weight: 3, agents: 2}
  - {name: de, weight: 2, agents: 2}
  - {name: fr, weight: 2, agents: 2}
  - {name: id, weight: 1, agents: 2}
  - {name: in, weight: 2, agents: 2}
network: {delay: 20ms, jitter: 80ms, loss: 0.10369295296809605}
log: {commit: 5ms, jitter: 1ms, unknown: 0.042155039038108424}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, partitions: 15s, lost_replies: 0.09827782764250016}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "callers with deadlines"
  - "changes of plan"
  - "clients that give up or crash"
  - "costs of billions"
  - "customers with several accounts"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "elections"
  - "imported balances"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "many regions"
  - "no faults that lose charges"
  - "on_store_failure: local_full"
  - "overrides"
  - "partitions"
  - "planners that wish at random for customers"
  - "prepaid budgets"
  - "removed records"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "slow stores"
  - "small limits in several regions"
  - "stalls of stores with two agents"
  - "two agents in each region"
  - "two small limits in a rule"
  - "up to twelve agents in a region"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.08333333333333333], [10s, 0.08333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.08333333333333333], [10s, 0.08333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.08333333333333333], [10s, 0.08333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: sa, key: "client=ann", points: [[0s, 0.016666666666666666], [10s, 0.016666666666666666], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: sa, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: af, key: "client=ann", points: [[0s, 0.016666666666666666], [10s, 0.016666666666666666], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: af, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: au, key: "client=ann", points: [[0s, 0.016666666666666666], [10s, 0.016666666666666666], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: au, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: br, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: br, key: "client=bob", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: ca, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: ca, key: "client=bob", points: [[0s, 0.08333333333333333], [10s, 0.08333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: de, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: de, key: "client=bob", points: [[0s, 0.08333333333333333], [10s, 0.08333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: fr, key: "client=ann", points: [[0s, 0.016666666666666666], [10s, 0.016666666666666666], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: fr, key: "client=bob", points: [[0s, 0.08333333333333333], [10s, 0.08333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: id, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: id, key: "client=bob", points: [[0s, 0.016666666666666666], [10s, 0.016666666666666666], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: in, key: "client=ann", points: [[0s, 0.08333333333333333], [10s, 0.08333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: in, key: "client=bob", points: [[0s, 0.08333333333333333], [10s, 0.08333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s}
heal: 48s
final: []
