name: "random world"
about: "the order of two refunds in a batch decided which of them waited"
seed: 510175
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: allow, on_disconnect: allow}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 600, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 2.5s, loss: 0.15927929140492933, duplicate: 0.008080922762822029}
log: {commit: 1ms, jitter: 300ms, lost: 0.18839286779264397}
faults: {partitions: 15s, limits: 3s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of budgets"
  - "resets of rates"
  - "settlements of rates"
  - "sliding windows"
  - "steady demand after the healing"
  - "temporary limits"
wake_after: 35s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: settle}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 385.4933886402948}
  - {region: ap, key: "client=bob", steady: 154.28328660419214}
  - {region: eu, key: "client=ann", steady: 75.51004299187815}
  - {region: eu, key: "client=bob", steady: 20.345028196672253}
