name: "random world"
about: "refunds above the usage free a small allowance; Redis loses the charges, and copies recover the refunds"
seed: 352002370
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local_full, standing_share: 0.9}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 17/day}
  - {domain: api, descriptor: {user: eve}, override: 34/day, name: "user=eve-5"}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms, loss: 0.027820699439038508, duplicate: 0.09545231333913153, late: 0.09303217327314114}
log: {jitter: 300ms, unknown: 0.12809649207020588}
faults: {elections: 3s, partitions: 15s, resets: 20s, steps: 15s, edits: 5s, limits: 3s, nonsense: 0.5}
prefetch: true
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "budgets"
  - "changes of algorithm"
  - "changes of enforcement"
  - "clients that give up or crash"
  - "clocks that are set"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "elections"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "merged accounts"
  - "on_store_failure: local_full"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prefetching"
  - "raised rates"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "sliding windows"
  - "stores that lose data"
  - "temporary limits"
  - "top-ups"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 20, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: local_full}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local_full, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, enforcement: strict, on_store_failure: local_full, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: local_full}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local}}}
heal: 48s
final: []
