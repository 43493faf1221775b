name: "random world"
about: "an edit is committed half a second before a period ends, and usage of that moment counts in the next period"
seed: 96200407
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: deny, standing_share: 0.3, weights: {ap: 4, eu: 1}}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 41, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.2469305533869583}
log: {jitter: 1ms, unknown: 0.1828198309908536}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.34935184255245866, edits: 5s, nonsense: 1}
prefetch: true
company: true
explore: true
features:
  - "a company"
  - "agents that renew every second"
  - "budgets"
  - "changes of enforcement"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "erasures"
  - "imported balances"
  - "local-first budgets"
  - "lost proposals"
  - "lowered rates"
  - "no faults that lose charges"
  - "on_store_failure: deny"
  - "own rates"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prefetching"
  - "prepaid budgets"
  - "removed records"
  - "renamed rates"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, enforcement: strict, on_store_failure: deny, standing_share: 0.8, weights: {ap: 4, eu: 1}}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 41, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 20, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, unit_multiplier: 4, requests_per_unit: 20, quota: {algorithm: sliding_window_log, enforcement: strict, on_store_failure: deny, standing_share: 0.8, weights: {ap: 4, eu: 1}}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 4, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 100, quota: {algorithm: sliding_window_log, enforcement: strict, on_store_failure: deny, standing_share: 0.2, weights: {ap: 4, eu: 1}}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 123, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 107, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 67.65327612615856}
  - {region: ap, key: "client=bob", steady: 27.240766082621416}
  - {region: eu, key: "client=ann", steady: 53.58612195004176}
  - {region: eu, key: "client=bob", steady: 26.295530328987347}
  - {region: us, key: "client=ann", steady: 81.72371845302074}
  - {region: us, key: "client=bob", steady: 92.95910665577077}
