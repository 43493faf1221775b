name: "random world"
about: "a lowered limit made the balance pay more, but the books granted the old balance until the account next changed"
seed: 572190437
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: leaky_bucket, on_store_failure: allow, standing_share: 0.3, on_disconnect: hold, burst: 40, shape: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms}
log: {commit: 1ms, lost: 0.08925866869604088}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.7534957512084782, lost_replies: 0.09405144429517229, nonsense: 0.5}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "a plan with overage"
  - "agents that renew every second"
  - "anchors"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "holds of a few seconds"
  - "imported balances"
  - "leaky buckets"
  - "lost proposals"
  - "lost replies of stores"
  - "max_debt"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_disconnect: hold"
  - "on_store_failure: allow"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "settle"
  - "settlement marks that can be lost"
  - "slow stores"
  - "steady demand after the healing"
  - "top-ups"
  - "top-ups that are taken back"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.132012327686996}
  - {region: ap, key: "client=bob", steady: 1.5196957936234685}
  - {region: eu, key: "client=ann", steady: 1.6727224966120215}
  - {region: eu, key: "client=bob", steady: 0.023358070800639563}
  - {region: us, key: "client=ann", steady: 0.6011291035434836}
  - {region: us, key: "client=bob", steady: 0.05361751765574163}
