name: "random world"
about: "the check Exact did not allow for the debt of on_cold_start: admit"
seed: 190303053
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_disconnect: allow, burst: 40, max_debt: 20}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 155, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 155, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 465, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 20ms, loss: 0.20534808287542053, duplicate: 0.12737134981791706, held: 0.656988618041399}
log: {jitter: 40ms}
faults: {elections: 3s, loyal: 0.4232554031900201, partitions: 5s}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "enforcement: local_first"
  - "idle regions"
  - "late costs of budgets"
  - "leaders with wrong clocks"
  - "lost messages"
  - "max_debt"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "plans with one counter"
  - "removed regions"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "steady demand after the healing"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 39.10740130920436}
  - {region: eu, key: "client=bob", steady: 1.6327639465023047}
