name: "random world"
about: "the log stalled beyond the healing, and the checker did not wait for the commits that bring hints"
seed: 868001998
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.9, burst: 200, max_debt: 5}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 123, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {jitter: 80ms, duplicate: 0.09430067754446847, held: 0.24500811156973568}
log: {jitter: 40ms, unknown: 0.1829746077693792}
faults: {elections: 30s, loyal: 0.49604728603683634, partitions: 5s, lost_replies: 0.02037272919913611, kills: 10s}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers who send in a row"
  - "custom limits of budgets"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "killed agents"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "lost proposals"
  - "lost replies of stores"
  - "max_debt"
  - "meters"
  - "on_store_failure: allow"
  - "own rates"
  - "partitions"
  - "prefetching"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "slow stores"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.10526315789473684], [1s, 0.10526315789473684], [1s, 15.789473684210526], [3s, 15.789473684210526]], every: 3s, in_a_row: 19, pause: 400µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.2222222222222222], [1s, 0.2222222222222222], [1s, 33.333333333333336], [3s, 33.333333333333336]], every: 3s, cost: [1, 2], in_a_row: 9, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.3333333333333333], [1s, 0.3333333333333333], [1s, 50], [3s, 50]], every: 3s, in_a_row: 6, pause: 1.6ms}
  - {region: eu, key: "client=bob", points: [[0s, 0.6666666666666666], [1s, 0.6666666666666666], [1s, 100], [3s, 100]], every: 3s, cost: [1, 2], in_a_row: 3, pause: 400µs}
  - {region: us, key: "client=ann", points: [[0s, 0.125], [1s, 0.125], [1s, 18.75], [3s, 18.75]], every: 3s, in_a_row: 16, pause: 800µs}
  - {region: us, key: "client=bob", points: [[0s, 0.3333333333333333], [1s, 0.3333333333333333], [1s, 50], [3s, 50]], every: 3s, in_a_row: 6, pause: 800µs}
heal: 48s
final: []
