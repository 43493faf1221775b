name: "random world"
about: "the checker held the costs of an override with settle: true to an agent's part, although nothing denies them"
seed: 352002343
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.3, on_disconnect: hold, burst: 200, max_debt: 5, settle: true}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 30/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.024928282034382424, late: 0.00455375519473773, held: 0.5950493363404395}
log: {jitter: 40ms}
faults: {elections: 8s, loyal: 0.9141101961128464, resets: 10s, outages: 10s, lost_replies: 0.011082760575642493, edits: 15s, nonsense: 0.5}
prefetch: true
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "clients that give up or crash"
  - "crowds that share a rate"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "edits of what a meter counts"
  - "elections"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost messages"
  - "lost replies of stores"
  - "max_debt"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "overrides"
  - "planners that talk nonsense"
  - "planners that wish at random for customers"
  - "prefetching"
  - "refunds without a reservation"
  - "removed records"
  - "resets of customers"
  - "resets of rates"
  - "resets that are removed"
  - "settle"
  - "settlement marks that can be lost"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.2, on_disconnect: hold, burst: 200, max_debt: 5, settle: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.8, on_disconnect: hold, burst: 200, max_debt: 5, settle: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 450, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 896, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.5, on_disconnect: hold, burst: 200, max_debt: 5, settle: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 450, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.6, on_disconnect: hold, burst: 200, max_debt: 5, settle: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 150, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 55, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.8117110759285673}
  - {region: ap, key: "client=bob", steady: 80.63925948485316}
  - {region: eu, key: "client=ann", steady: 320.94665767208534}
  - {region: eu, key: "client=bob", steady: 73.6307208408522}
  - {region: us, key: "client=ann", steady: 257.9944171459751}
  - {region: us, key: "client=bob", steady: 99.40632204533419}
  - {region: sa, key: "client=ann", steady: 236.1771453427239}
  - {region: sa, key: "client=bob", steady: 113.0304483871135}
