name: "random world"
about: "After a restore, the syncs of ap get through, but none of its rounds is answered for 16 s. So it still spends its old allowances."
seed: 875001099
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.9, weights: {ap: 4, eu: 1}, burst: 200}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 88, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 5/minute}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, loss: 0.28879217370361815, duplicate: 0.09507193908784548, held: 0.22990696112467046}
log: {commit: 5ms, jitter: 40ms, lost: 0.1200549597628961}
faults: {elections: 30s, loyal: 0.6019027445717231, partitions: 15s, resets: 20s, lost_replies: 0.07461628979991901, steps: 15s, nonsense: 1}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "clocks that are set"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prefetching"
  - "repeated messages"
  - "resets of budgets"
  - "restores of a backup"
  - "stores that lose data"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s, cost: [1, 2]}
  - {region: us, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
heal: 48s
final: []
