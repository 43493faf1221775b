name: "random world"
about: "a partition delays the resolution of an in-doubt call"
seed: 94200746
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, weights: {ap: 4, eu: 1}, cold_start_wait: 2s}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 111, quota: {algorithm: fixed_window, align: epoch, standing_share: 1, on_store_failure: local, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 111/day}
  - {domain: api, descriptor: {user: eve}, override: 222/day, name: "user=eve-5"}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 2.5s, loss: 0.2819300373277066, late: 0.010308930410777585, held: 0.31232467990159396}
log: {commit: 1ms, jitter: 300ms, lost: 0.009403919092962433, unknown: 0.08344213863549708}
faults: {loyal: 0.5212792627171065, partitions: 15s, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "a region that joins"
  - "agents that renew every second"
  - "anchors"
  - "budgets"
  - "cold_start_wait"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "erasures"
  - "fixed windows"
  - "imported balances"
  - "late costs of budgets"
  - "late messages"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of budgets"
  - "resets of customers"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
events:
  - {at: 5s, do: join, region: eu}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.3027439092325162}
  - {region: ap, key: "client=bob", steady: 0.5840370890768156}
  - {region: eu, key: "client=ann", steady: 0.13620157476979844}
  - {region: eu, key: "client=bob", steady: 0.5062238919676947}
