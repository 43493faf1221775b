name: "random world"
about: "after an edit, a settlement under the former rule made the checker overlook the agent's hints"
seed: 96204224
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.9, on_disconnect: hold, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 80ms, late: 0.026566627097187646, held: 0.10744407196777772}
log: {commit: 5ms, jitter: 300ms, lost: 0.189002569126432}
faults: {elections: 8s, lost_replies: 0.08805492574140367}
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "callers with deadlines"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "elections"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_disconnect: hold"
  - "on_store_failure: local_full"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "resets of rates"
  - "resets that are removed"
  - "restores of a backup"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "stores that pause"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
deadline: 20ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 6.255574145310118}
  - {region: ap, key: "client=bob", steady: 5.444824308259138}
  - {region: eu, key: "client=ann", steady: 4.017922844342627}
  - {region: eu, key: "client=bob", steady: 0.8883624035678235}
