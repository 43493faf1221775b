name: "random world"
about: "An empty store denies a budget, and its reply is lost. The agent's memory would admit it, and a rate limit denies the request."
seed: 875001217
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.1, on_disconnect: allow}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 52, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 52/day}
  - {domain: api, descriptor: {user: eve}, override: 104/day, name: "user=eve-6"}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 1ms}
log: {commit: 1ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.9754510423847046, partitions: 5s, resets: 20s, lost_replies: 0.01690907854264634, kills: 10s, nonsense: 0.5}
prefetch: true
explore: true
features:
  - "budgets"
  - "crowds that share a rate"
  - "customers at half of their limits"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "fixed windows"
  - "killed agents"
  - "local-first budgets"
  - "lost replies of stores"
  - "on_disconnect: allow"
  - "on_store_failure: deny"
  - "overrides of budgets"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prefetching"
  - "removed regions"
  - "slow stores"
  - "stores that lose data"
wake_after: 22s
settle: 0s
duration: 6m48s
served_from: 5m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
heal: 48s
final:
  - {region: us, key: "client=ann", steady: 0.16666666666666666}
  - {region: us, key: "client=bob", steady: 0.08333333333333333}
  - {region: ap, key: "client=bob", steady: 0.08333333333333333}
