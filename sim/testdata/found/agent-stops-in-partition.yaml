name: "random world"
about: "an agent stops in a partition, with usage in memory that Redis can take"
seed: 94200742
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: token_bucket, standing_share: 1, on_cold_start: admit}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 26/day}
  - {domain: api, descriptor: {user: eve}, override: 52/day, name: "user=eve-6"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 2.5s, loss: 0.2862971991847624, held: 0.1654126782691182}
log: {jitter: 1ms}
faults: {elections: 30s, partitions: 15s, resets: 10s, nonsense: 1}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "elections"
  - "idle regions"
  - "lost messages"
  - "meters"
  - "on_store_failure: local_full"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "resets of rates"
  - "resets that are removed"
  - "sliding windows"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that lose data"
  - "stores that pause"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 8.06891254636897}
  - {region: ap, key: "client=bob", steady: 22.747753804943883}
  - {region: eu, key: "client=ann", steady: 21.945737322969133}
