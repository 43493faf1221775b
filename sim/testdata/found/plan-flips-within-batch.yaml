name: "random world"
about: "before version 7, a plan changed back and forth within one batch"
seed: 510895
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 2ms, loss: 0.06690686489684684, late: 0.016550645405892496}
log: {jitter: 1ms, lost: 0.13740775528156576}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.7850558094450287, partitions: 5s, resets: 10s, outages: 10s, frozen: 0.5, lost_replies: 0.0013961562743214475, limits: 3s}
cluster_version: 5
company: true
features:
  - "a company"
  - "an older cluster version that is upgraded"
  - "anchors"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "fixed windows"
  - "frozen clocks"
  - "idle regions"
  - "imported balances"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "refunds of rates"
  - "refunds without a reservation"
  - "removed records"
  - "resets of customers"
  - "slow stores"
  - "stalls of stores with two agents"
  - "store outages"
  - "stores that lose data"
  - "stores that pause"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15], afterwards: refund}
heal: 48s
final: []
