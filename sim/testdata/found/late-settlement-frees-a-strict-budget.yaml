# generated from seed 869001029 at commit 29c2beb99e99
name: "random world"
about: "the period before a renewal covered a late settlement, and a strict budget admitted its cost again"
seed: 869001029
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 30, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 30, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 90, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: deny, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 30/day}
  - {domain: api, descriptor: {user: eve}, override: 60/day, name: "user=eve-9"}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 1, agents: 2}
  - {name: af, weight: 1, agents: 2}
  - {name: au, weight: 3, agents: 2}
  - {name: br, weight: 3, agents: 2}
  - {name: ca, weight: 3, agents: 2}
  - {name: de, weight: 3, agents: 2}
log: {commit: 1ms, jitter: 40ms, lost: 0.15978554953553467}
faults: {elections: 3s, outages: 10s, frozen: 0.5, lost_replies: 0.010564701725409643, edits: 15s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "budgets"
  - "changes of algorithm"
  - "clients that give up or crash"
  - "customers at half of their limits"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "edits of what a meter counts"
  - "elections"
  - "frozen clocks"
  - "holds of a few seconds"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "many regions"
  - "no faults that lose charges"
  - "on_store_failure: deny"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "probes of budgets"
  - "raised rates"
  - "removed records"
  - "renewals"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "store outages"
  - "top-ups"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 11s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: af, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: af, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: au, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: au, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: br, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: br, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ca, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ca, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: de, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: de, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: deny, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 90, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 90, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 270, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.6, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: deny, counter: plan}}}]}
heal: 10s
final:
  - {region: au, key: "client=ann", steady: 5}
  - {region: eu, key: "client=ann", steady: 5}
  - {region: ap, key: "client=bob", steady: 5}
  - {region: us, key: "client=bob", steady: 5}
