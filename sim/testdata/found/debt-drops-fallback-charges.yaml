name: "random world"
about: "a bucket is in debt when Redis fails, and a part of what agents then admit is not charged"
seed: 78106233
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 40, max_debt: 60, settle: true}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 115, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.02018731745665096, held: 0.1296909426371533}
log: {jitter: 300ms, lost: 0.0912777355066029}
faults: {loyal: 0.46608910303475204, outages: 10s, lost_replies: 0.08183243739860024, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "agents that stop as planned"
  - "anchors"
  - "budgets"
  - "crowds that share a rate"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "enforcement: per_region"
  - "erasures"
  - "idle regions"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "max_debt"
  - "merged accounts"
  - "meters"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "probes of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "settle"
  - "slow stores"
  - "stalls of stores with two agents"
  - "store outages"
  - "stores that pause"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
heal: 48s
final: []
