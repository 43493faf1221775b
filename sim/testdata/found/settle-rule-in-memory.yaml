name: "random world"
about: "the checker held the costs of a rule with settle: true to an agent's part, although nothing denies them"
seed: 352002267
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40, max_debt: 20, settle: true}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 52, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 52/day}
  - {domain: api, descriptor: {user: eve}, override: 104/day, name: "user=eve-5"}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {late: 0.02354992447273009}
faults: {elections: 8s, partitions: 15s, lost_replies: 0.08150128782178714, edits: 15s, limits: 3s, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "agents that stop as planned"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "crowds that share a rate"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "leaders with wrong clocks"
  - "local-first tariffs"
  - "lost replies of stores"
  - "max_debt"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "raised rates"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "settle"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "temporary limits"
  - "top-ups"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.1, burst: 400, max_debt: 20, settle: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 400, max_debt: 20, settle: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.5, burst: 40, max_debt: 20, settle: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 52, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 400, max_debt: 20, settle: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 235, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 6.9763702187984284}
  - {region: ap, key: "client=bob", steady: 7.658815829990596}
  - {region: eu, key: "client=ann", steady: 2.4984114772757886}
  - {region: eu, key: "client=bob", steady: 2.266614847745056}
  - {region: us, key: "client=ann", steady: 3.061109609950133}
  - {region: us, key: "client=bob", steady: 5.91890443475691}
