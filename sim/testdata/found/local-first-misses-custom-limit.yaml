name: "random world"
about: "a local-first region has not heard of a custom limit below the plan"
seed: 78100582
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: deny}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 209, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {jitter: 80ms, late: 0.03938739238781132}
log: {commit: 5ms, jitter: 1ms, lost: 0.03177006561048439}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.8826214140085753, lost_replies: 0.06272806723657613, edits: 15s, limits: 3s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "crowds that share a rate"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: per_region"
  - "erasures"
  - "fixed windows"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "merged accounts"
  - "meters"
  - "on_store_failure: deny"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "renamed rates"
  - "resets of customers"
  - "resets of rates"
  - "resets that are removed"
  - "settlements of rates"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 104, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 182, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 104, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: deny}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 209, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: deny}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.6261556487155906}
  - {region: ap, key: "client=bob", steady: 0.4543550127015521}
  - {region: eu, key: "client=ann", steady: 0.585032635635427}
  - {region: eu, key: "client=bob", steady: 0.21511274459664934}
