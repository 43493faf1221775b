name: "random world"
about: "the auditor expected a merge where a stranded account was renamed with its invoice"
seed: 868002330
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 169, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 169, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 507, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 169/day}
  - {domain: api, descriptor: {user: eve}, override: 338/day, name: "user=eve-7"}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 1ms, jitter: 400ms, loss: 0.19564431316752465, duplicate: 0.27504291909679157, held: 0.16036958192863604}
log: {commit: 5ms, jitter: 1ms, lost: 0.11325893575119933, unknown: 0.1401487372126564}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, partitions: 5s, lost_replies: 0.09406767053519534, steps: 15s, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents killed amid settlements"
  - "agents that renew every second"
  - "budgets"
  - "clients that give up or crash"
  - "clocks that are set"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "fixed windows"
  - "idle regions"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: local"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "planners that wish at random for customers"
  - "plans with one counter"
  - "prepaid budgets"
  - "refunds of budgets"
  - "refunds without a reservation"
  - "removed regions"
  - "renewals"
  - "repeated messages"
  - "resets of budgets"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "slow stores"
  - "steady demand after the healing"
  - "top-ups that are taken back"
wake_after: 22s
settle: 5s
duration: 21s
load:
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
heal: 20s
final:
  - {region: ap, key: "client=ann", steady: 0.13282852942295867}
  - {region: eu, key: "client=ann", steady: 0.44841931903223126}
  - {region: eu, key: "client=bob", steady: 0.35882350986733247}
