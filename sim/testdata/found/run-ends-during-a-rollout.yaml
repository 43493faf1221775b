name: "random world"
about: "the run ended while a region waited for an agent that had left, and so still needed the terms of old keys"
seed: 252000341
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.9, burst: 40, max_debt: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 1, agents: 1}
  - {name: af, weight: 1, agents: 1}
  - {name: au, weight: 1, agents: 1}
  - {name: br, weight: 1, agents: 1}
  - {name: ca, weight: 3, agents: 1}
network: {jitter: 1.5s, loss: 0.038130988453554934, duplicate: 0.031072687826160215, late: 0.09313327718768864, held: 0.07777850115392482}
log: {commit: 5ms, jitter: 1ms, lost: 0.08237138939850473}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.7789108463479153, edits: 15s}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that stop as planned"
  - "changes of plan"
  - "changes of unit"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits of what a meter counts"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "many regions"
  - "max_debt"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: allow"
  - "prepaid budgets"
  - "raised rates"
  - "rates that are removed and come back"
  - "removed records"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "stores that pause"
wake_after: 35s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: af, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: af, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: au, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: au, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: br, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: br, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: ca, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ca, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 8, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.1, burst: 80, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.6, burst: 80, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.1, burst: 40, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.5, burst: 40, max_debt: 60}}}
heal: 48s
final: []
