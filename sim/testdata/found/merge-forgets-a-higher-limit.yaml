name: "random world"
seed: 866000024
about: "a merge forgets that usage was served under a higher limit, so it uses up a later, lower one, and the balance pays too much"
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.9, burst: 40}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 1ms}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "erasures"
  - "holds of a few seconds"
  - "idle regions"
  - "imported balances"
  - "merged accounts"
  - "no faults"
  - "on_store_failure: local_full"
  - "prepaid budgets"
  - "resets of customers"
  - "routine edits beside bystanders"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "top-ups"
  - "two rates in a rule"
settle: 10s
duration: 55s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
events:
  - {at: 14s, do: join, region: us}
heal: 48s
final: []
