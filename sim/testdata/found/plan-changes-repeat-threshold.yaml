name: "random world"
about: "the plan changed twice within a batch of version 6, and a threshold was rightly told again"
seed: 2002018
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.3, weights: {ap: 4, eu: 1}, on_disconnect: hold, burst: 40, max_debt: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, duplicate: 0.23626680094279254, late: 0.05760626615076199, held: 0.7776607347090067}
log: {commit: 5ms, lost: 0.07300627621122042}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.4865065293663495, partitions: 15s, lost_replies: 0.02580720048713092, steps: 15s, edits: 15s, limits: 8s}
cluster_version: 6
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "an older cluster version that is upgraded"
  - "changes of algorithm"
  - "changes of plan"
  - "clocks that are set"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "imported balances"
  - "late messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "max_debt"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_disconnect: hold"
  - "on_store_failure: local"
  - "partitions"
  - "prepaid budgets"
  - "renamed rates"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "restores of a backup"
  - "stalls of stores with two agents"
  - "temporary limits"
  - "top-ups"
  - "two agents in each region"
  - "weights in a rule"
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.4, weights: {ap: 4, eu: 1}, on_disconnect: hold, burst: 4, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.8, weights: {ap: 4, eu: 1}, on_disconnect: hold}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.3, weights: {ap: 4, eu: 1}, on_disconnect: hold, burst: 4, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.4, weights: {ap: 4, eu: 1}, on_disconnect: hold, burst: 4, max_debt: 60}}]}
heal: 48s
final: []
