name: "random world"
about: "a forcibly removed region repaid its debt from its own share, which the checker did not allow for"
seed: 77306543
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, cold_start_wait: 2s, on_disconnect: deny, burst: 40, on_cold_start: admit}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 26/day}
  - {domain: api, descriptor: {user: eve}, override: 52/day, name: "user=eve-6"}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 1ms, jitter: 2ms, loss: 0.033116419576194656, duplicate: 0.0542851761123282}
log: {commit: 1ms, unknown: 0.06975988697111539}
faults: {elections: 8s, loyal: 0.04766364845336468, partitions: 15s, lost_replies: 0.09583824976133218}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "cold_start_wait"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_cold_start: admit"
  - "on_disconnect: deny"
  - "on_store_failure: local"
  - "overrides of budgets"
  - "partitions"
  - "planners that wish at random"
  - "removed regions"
  - "repeated messages"
  - "steady demand after the healing"
wake_after: 35s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.6587777454260104}
  - {region: ap, key: "client=bob", steady: 1.4848442737680723}
  - {region: eu, key: "client=ann", steady: 1.1342243037469275}
  - {region: eu, key: "client=bob", steady: 1.9514122521613115}
  - {region: us, key: "client=ann", steady: 0.040477638930742854}
  - {region: us, key: "client=bob", steady: 0.20442741801728803}
