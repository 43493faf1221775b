name: "random world"
about: "the checker blamed a denial on a token in another agent's memory"
seed: 85301808
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 78, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 78, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 234, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 20ms, loss: 0.22380147221247468}
log: {jitter: 300ms, lost: 0.17564657518980042}
clocks: {drift_ppm: 4900}
faults: {limits: 8s}
explore: true
features:
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "fixed windows"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "own rates"
  - "plans with one counter"
  - "refunds of budgets"
  - "restores of a backup"
  - "slow stores"
  - "stores that pause"
  - "temporary limits"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
heal: 48s
final: []
