name: "random world"
about: "a region spent a refund after the usage had fallen below it"
seed: 1705
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, on_disconnect: allow, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 153, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 2.5s, loss: 0.00830537142158041, held: 0.6504158180653358}
log: {commit: 5ms, jitter: 300ms, unknown: 0.04730990527049686}
clocks: {drift_ppm: 4900}
faults: {lost_replies: 0.07252193277261189, edits: 5s, nonsense: 1}
explore: true
features:
  - "budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "idle regions"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "overrides"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "probes of budgets"
  - "raised rates"
  - "refunds of budgets"
  - "removed regions"
  - "resets of budgets"
  - "steady demand after the healing"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, on_disconnect: allow, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: token_bucket, enforcement: local_first, on_disconnect: allow, burst: 80}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 153, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_disconnect: allow, burst: 200}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 13, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 153, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, on_disconnect: allow, burst: 8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 25, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 75, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
heal: 48s
final:
  - {region: ap, key: "guest=bob", steady: 7.421764594403342}
  - {region: eu, key: "guest=bob", steady: 2.2127208963221037}
