name: "random world"
about: "a region was removed as its session lapsed, with late costs"
seed: 85204618
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: leaky_bucket, enforcement: local_first, on_store_failure: deny, burst: 40, max_debt: 60}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 64, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 64, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 192, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 64/month}
  - {domain: api, descriptor: {user: eve}, override: 128/month, name: "user=eve-9"}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 2.5s}
log: {jitter: 40ms, lost: 0.1440783528385302, unknown: 0.1211531445605091}
faults: {loyal: 0.626133290485358, lost_replies: 0.09750789987426016, kills: 10s, limits: 3s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "crowds that share a rate"
  - "customers at half of their limits"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "enforcement: local_first"
  - "idle regions"
  - "killed agents"
  - "late costs of budgets"
  - "leaky buckets"
  - "lost proposals"
  - "lost replies of stores"
  - "max_debt"
  - "meters"
  - "on_cold_start: admit"
  - "on_store_failure: deny"
  - "overrides of budgets"
  - "own rates"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "removed regions"
  - "resets of budgets"
  - "resets of rates"
  - "resets that are removed"
  - "settlements of rates"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 40], afterwards: settle}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 0.5}
  - {region: ap, key: "client=bob", steady: 0.5}
