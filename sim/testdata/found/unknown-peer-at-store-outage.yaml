name: "random world"
about: "an agent had not heard of a new neighbour when their store went away"
seed: 1136
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 400ms, loss: 0.025781410798484627, held: 0.5654933643310166}
log: {jitter: 300ms, lost: 0.16234679332289575}
faults: {elections: 30s, outages: 10s, edits: 15s, limits: 8s, nonsense: 1}
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "changes of algorithm"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: local_first"
  - "erasures"
  - "imported balances"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: local"
  - "overrides"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "rates that are removed and come back"
  - "removed records"
  - "resets of customers"
  - "stalls of stores with two agents"
  - "store outages"
  - "temporary limits"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 4}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: minute, requests_per_unit: 6, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 4}}}
heal: 48s
final: []
