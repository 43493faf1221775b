# generated from seed 573001533 at commit 6704cf4ccd43
name: "random world"
about: "the last period of a former fixed window ended while the budget was removed, and the checker kept its usage"
seed: 573001533
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.3, burst: 200}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 486, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, duplicate: 0.023749639733755077, late: 0.05574153245639535, held: 0.7288461107648906}
log: {jitter: 300ms, unknown: 0.11032700194849182}
faults: {elections: 30s, loyal: 0.7369333751250333, lost_replies: 0.08990351371858708, kills: 10s, edits: 5s, nonsense: 0.5}
prefetch: true
explore: true
features:
  - "budgets"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "edits of rules and weights"
  - "elections"
  - "failovers to complete replicas"
  - "killed agents"
  - "late messages"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: local_full"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "prefetching"
  - "probes of budgets"
  - "refunds of budgets"
  - "renamed rates"
  - "repeated messages"
  - "steady demand after the healing"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s, cost: [1, 2]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s, cost: [1, 2]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [5.5s, 300]], every: 5.5s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.9, burst: 200}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.3, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.3, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 486, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.3, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.8, burst: 20}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 486, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0, burst: 200}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 81, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 81, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 243, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 100, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.9, burst: 100}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 16, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 16, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 16, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 221.73324507005896}
  - {region: ap, key: "client=bob", steady: 62.9935177856443}
  - {region: eu, key: "client=ann", steady: 353.66511671927685}
  - {region: eu, key: "client=bob", steady: 301.359592634825}
  - {region: us, key: "client=ann", steady: 233.30697479421633}
  - {region: us, key: "client=bob", steady: 343.46561800289646}
