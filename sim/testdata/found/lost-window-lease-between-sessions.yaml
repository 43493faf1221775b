name: "random world"
about: "a lost cluster's lease of a fixed window counted again between two sessions of the restored cluster"
seed: 794530640
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 20, quota: {algorithm: fixed_window}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 36, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 36, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 108, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit, counter: plan}}}]}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 36/day}
  - {domain: api, descriptor: {user: eve}, override: 72/day, name: "user=eve-9"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 1.5s, loss: 0.0726935310181383, duplicate: 0.05889605233212502, late: 0.009509192613804235}
log: {commit: 1ms, jitter: 300ms, lost: 0.036302848235374434}
clocks: {drift_ppm: 4900}
faults: {elections: 20m0s, resets: 4h0m0s, lost_replies: 0.0848093423862324, nonsense: 0.009425286685064812}
prefetch: true
explore: true
features:
  - "a region that joins"
  - "budgets"
  - "callers with deadlines"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "failovers to lagging replicas"
  - "fixed windows"
  - "hours instead of a minute"
  - "idle regions"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "meters"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "prefetching"
  - "removed regions"
  - "repeated messages"
  - "resets of budgets"
  - "restores of a backup"
  - "steady demand after the healing"
  - "stores that lose data"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 5h0m0s
load:
  - {region: eu, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
events:
  - {at: 12s, do: join, region: eu}
  - {at: 1h2m12.912838s, do: cut, region: eu}
  - {at: 1h36m25.633189s, do: mend, region: eu}
  - {at: 51m6.532092s, do: cut, region: ap}
  - {at: 1h19m17.686886s, do: mend, region: ap}
  - {at: 42m19.616283s, do: outage, region: eu}
  - {at: 1h17m30.100706s, do: back, region: eu}
heal: 2h0m0s
final:
  - {region: ap, key: "client=ann", steady: 0.0012996549503688293}
  - {region: ap, key: "client=bob", steady: 0.002693784981170224}
  - {region: eu, key: "client=ann", steady: 0.0016103074904104343}
  - {region: eu, key: "client=bob", steady: 0.0032142753017026077}
