name: "random world"
about: "an agent's clock is 39 s behind, so the books date its copy of a lost refund before a restore, and drop it"
seed: 96202937
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 114, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 114, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 342, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit, counter: plan}}}]}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 114/day}
  - {domain: api, descriptor: {user: eve}, override: 228/day, name: "user=eve-7"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {jitter: 2ms}
log: {jitter: 300ms, unknown: 0.035972198391483245}
faults: {elections: 8s, loyal: 0.8911822450964639, kills: 10s, steps: 15s, edits: 5s, nonsense: 1}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers who send in a row"
  - "callers with deadlines"
  - "clocks that are set"
  - "crowds that share a rate"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "edits of rules and weights"
  - "elections"
  - "idle regions"
  - "killed agents"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "meters"
  - "on_store_failure: local"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "probes of budgets"
  - "raised rates"
  - "resets of budgets"
  - "restores of a backup"
  - "settlements of rates"
  - "sliding windows"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that pause"
  - "waiting callers"
wake_after: 22s
deadline: 20ms
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.3333333333333333], [5s, 0.3333333333333333], [5s, 8.333333333333334], [5.5s, 8.333333333333334]], every: 5.5s, cost: [1, 15], in_a_row: 6, pause: 400µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.18181818181818182], [5s, 0.18181818181818182], [5s, 4.545454545454546], [5.5s, 4.545454545454546]], every: 5.5s, afterwards: settle, in_a_row: 11, pause: 6.4ms}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 80, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 114, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 114, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 342, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 80, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 114, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 114, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 342, quota: {algorithm: token_bucket, standing_share: 0.9, on_cold_start: admit, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 400, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 11, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 11, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 33, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 80, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 5.235809952513765}
  - {region: eu, key: "client=ann", steady: 18.81661249920419}
