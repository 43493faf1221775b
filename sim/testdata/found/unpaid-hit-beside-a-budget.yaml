name: "random world"
about: "the checker did not know that an unpaid hit had covered the rate limit of a request whose budget the store decided"
seed: 400011013
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local_full, burst: 2, on_cold_start: admit}}, {name: second, unit: second, requests_per_unit: 20}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 113, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 113, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 113, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 113/day}
  - {domain: api, descriptor: {user: eve}, override: 226/day, name: "user=eve-5"}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 80ms, loss: 0.03507028998385902, duplicate: 0.054564071354226105, late: 0.06241216513642979}
log: {jitter: 300ms, lost: 0.04237897621286102}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.2036183881064073, partitions: 5s, resets: 10s, kills: 10s, nonsense: 0.05}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers with deadlines"
  - "costs: before and after"
  - "crowds that share a rate"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "elections"
  - "killed agents"
  - "late messages"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "on_cold_start: admit"
  - "on_store_failure: local_full"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "probes of budgets"
  - "removed regions"
  - "repeated messages"
  - "slow stores"
  - "small limits in several regions"
  - "stores that lose data"
  - "stores that pause"
  - "two agents in each region"
  - "two small limits in a rule"
wake_after: 35s
deadline: 20ms
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.06666666666666667], [10s, 0.06666666666666667], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 1], [10s, 1], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.3333333333333333], [10s, 0.3333333333333333], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 1], [10s, 1], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=ann", points: [[0s, 0.06666666666666667], [10s, 0.06666666666666667], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 0.06666666666666667], [10s, 0.06666666666666667], [10s, 8], [10.25s, 8]], every: 10.25s}
heal: 48s
final: []
