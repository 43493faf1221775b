name: "random world"
about: "a period got its times and ended in one step, and the auditor kept its thresholds for the next one"
seed: 6941
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.9}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 120, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 120, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 360, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 120/day}
  - {domain: api, descriptor: {user: eve}, override: 240/day, name: "user=eve-9"}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, loss: 0.002345804559417014, late: 0.017727993996717175}
log: {commit: 5ms, jitter: 40ms, lost: 0.08195511231597219, unknown: 0.16661726339814786}
faults: {elections: 8s, loyal: 0.08147409963299646, resets: 20s, kills: 10s, edits: 15s, nonsense: 1}
prefetch: true
company: true
explore: true
features:
  - "a company"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "elections"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: local_full"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "prefetching"
  - "refunds without a reservation"
  - "renewals"
  - "resets of customers"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.5}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 360, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 360, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 1080, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.6}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 360, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 360, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 1080, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 360, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 675, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 360, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 1080, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.2}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 36, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
heal: 48s
final: []
