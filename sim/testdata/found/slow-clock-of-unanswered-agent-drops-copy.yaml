name: "random world"
about: "an agent's clock is 25 s behind and no leader has answered it, so the books drop the only copy of a flush"
seed: 190304321
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 60/second}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 80ms, late: 0.09125088444502472}
log: {commit: 5ms, jitter: 300ms, lost: 0.18627145028658937, unknown: 0.06652754055427375}
faults: {steps: 15s, edits: 15s, nonsense: 0.5}
prefetch: true
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "a region that joins"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "anchors"
  - "changes of plan"
  - "changes of unit"
  - "clients that give up or crash"
  - "clocks that are set"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "lowered rates"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: local"
  - "overrides"
  - "planners that talk nonsense"
  - "prefetching"
  - "prepaid budgets"
  - "raised rates"
  - "removed records"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "sliding windows"
  - "slow stores"
  - "stalls of stores with two agents"
  - "stores that pause"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
events:
  - {at: 9s, do: join, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 15, requests_per_unit: 4, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.5}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 4, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.1}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 20, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.5}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.7}}}
heal: 48s
final: []
