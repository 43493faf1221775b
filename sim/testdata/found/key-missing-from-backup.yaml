name: "random world"
about: "a key that a restored backup lacked counted as recounted"
seed: 85200062
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 167, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 1.5s, held: 0.46064697630565954}
log: {commit: 5ms, jitter: 1ms, lost: 0.005673888456383103}
faults: {elections: 3s, loyal: 0.9670445453673633, partitions: 15s, resets: 10s, steps: 15s, nonsense: 1}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "clocks that are set"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "fixed windows"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "meters"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "refunds of budgets"
  - "removed regions"
  - "restores of a backup"
  - "settlements of rates"
  - "steady demand after the healing"
  - "stores that lose data"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, afterwards: settle}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.08375992712302356}
  - {region: ap, key: "client=bob", steady: 0.07781058826883339}
  - {region: eu, key: "client=ann", steady: 0.04272641452430259}
  - {region: eu, key: "client=bob", steady: 0.0733082455295497}
  - {region: us, key: "client=ann", steady: 0.13853289983626432}
  - {region: us, key: "client=bob", steady: 0.09954562929433286}
