name: "random world"
about: "one entry emitted events and passed their retention, and the auditor still waited for them"
seed: 77309013
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: allow}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 74, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 74, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 222, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 5/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 2.5s, loss: 0.012853454498788242, held: 0.836128949524147}
log: {jitter: 300ms, unknown: 0.1861045696246029}
faults: {loyal: 0.46932703782628626, partitions: 15s, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "budgets"
  - "callers who send in a row"
  - "changes of plan"
  - "customers at half of their limits"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "erasures"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "no faults that lose charges"
  - "on_store_failure: allow"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "sliding windows"
  - "top-ups"
  - "top-ups that are taken back"
wake_after: 22s
settle: 5s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.11764705882352941], [1s, 0.11764705882352941], [1s, 2.9411764705882355], [1.5s, 2.9411764705882355]], every: 1.5s, in_a_row: 17, pause: 400µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.2222222222222222], [1s, 0.2222222222222222], [1s, 5.555555555555555], [1.5s, 5.555555555555555]], every: 1.5s, cost: [1, 15], in_a_row: 9, pause: 800µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.11764705882352941], [1s, 0.11764705882352941], [1s, 2.9411764705882355], [1.5s, 2.9411764705882355]], every: 1.5s, cost: [1, 3], in_a_row: 17, pause: 50µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.18181818181818182], [1s, 0.18181818181818182], [1s, 4.545454545454546], [1.5s, 4.545454545454546]], every: 1.5s, cost: [1, 3], in_a_row: 11, pause: 1.6ms}
  - {region: us, key: "client=ann", points: [[0s, 0.1111111111111111], [1s, 0.1111111111111111], [1s, 2.7777777777777777], [1.5s, 2.7777777777777777]], every: 1.5s, in_a_row: 18, pause: 800µs}
  - {region: us, key: "client=bob", points: [[0s, 0.25], [1s, 0.25], [1s, 6.25], [1.5s, 6.25]], every: 1.5s, in_a_row: 8, pause: 400µs}
  - {region: sa, key: "client=ann", points: [[0s, 1], [1s, 1], [1s, 25], [1.5s, 25]], every: 1.5s, cost: [1, 15], in_a_row: 2, pause: 100µs}
  - {region: sa, key: "client=bob", points: [[0s, 0.13333333333333333], [1s, 0.13333333333333333], [1s, 3.3333333333333335], [1.5s, 3.3333333333333335]], every: 1.5s, cost: [1, 15], in_a_row: 15, pause: 800µs}
heal: 48s
final:
  - {region: us, key: "client=ann", steady: 0.3333333333333333}
  - {region: eu, key: "client=ann", steady: 0.3333333333333333}
  - {region: sa, key: "client=ann", steady: 0.3333333333333333}
  - {region: ap, key: "client=ann", steady: 0.3333333333333333}
  - {region: sa, key: "client=bob", steady: 0.010416666666666666}
  - {region: us, key: "client=bob", steady: 0.010416666666666666}
  - {region: eu, key: "client=bob", steady: 0.010416666666666666}
  - {region: ap, key: "client=bob", steady: 0.010416666666666666}
