name: "random world"
about: "the first leader after a restore has a clock that is ahead, so the books drop the copies of two refunds"
seed: 190100033
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, burst: 2}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 39, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {user: eve}, override: 39/month}
  - {domain: api, descriptor: {user: eve}, override: 78/month, name: "user=eve-7"}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.09607779101954815, late: 0.029384356974568572}
log: {lost: 0.13941093133917537, unknown: 0.16636662181778838}
faults: {elections: 3s, partitions: 15s, resets: 20s, outages: 10s, kills: 10s, steps: 15s, nonsense: 0.1}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers with deadlines"
  - "clocks that are set"
  - "days that pass at once"
  - "elections"
  - "killed agents"
  - "late costs of budgets"
  - "late messages"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "refunds of budgets"
  - "restores of a backup"
  - "small limits in several regions"
  - "store outages"
  - "stores that lose data"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 35s
deadline: 200ms
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.06666666666666667], [10s, 0.06666666666666667], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 0.06666666666666667], [10s, 0.06666666666666667], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.06666666666666667], [10s, 0.06666666666666667], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.3333333333333333], [10s, 0.3333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 1], [10s, 1], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 0.06666666666666667], [10s, 0.06666666666666667], [10s, 8], [10.25s, 8]], every: 10.25s}
heal: 48s
final: []
