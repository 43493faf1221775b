name: "random world"
about: "a forgotten region got the credit of a lease some seconds after its session"
seed: 7921
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 32/day}
  - {domain: api, descriptor: {user: eve}, override: 64/day, name: "user=eve-7"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 80ms, loss: 0.00017057308606560073, late: 0.09939482198512146, held: 0.11676841346969502}
log: {jitter: 40ms, unknown: 0.09187349292513997}
faults: {elections: 30s, partitions: 5s, lost_replies: 0.0974769054124435, edits: 5s, nonsense: 1}
explore: true
features:
  - "a region that joins"
  - "budgets"
  - "crowds that share a rate"
  - "days that pass at once"
  - "edits of rules and weights"
  - "elections"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "rates that are removed and come back"
  - "refunds of rates"
  - "resets of budgets"
  - "restores of a backup"
  - "two agents in each region"
  - "waiting callers"
wake_after: 35s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 40], afterwards: refund}
events:
  - {at: 27s, do: join, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.4, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.7, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.8, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 96, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local, counter: plan}}}]}
heal: 48s
final: []
