name: "random world"
about: "the checker did not see that an entry had deleted an idle account, because it opened one with the same plan"
seed: 400002129
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: deny, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 400ms, late: 0.0647365026508657, held: 0.3155705572169544}
log: {commit: 1ms, jitter: 40ms, lost: 0.038390818851919556, unknown: 0.11372065255316524}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.5895441384969883, resets: 20s, lost_replies: 0.007239770537234802, steps: 15s, limits: 8s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "clocks that are set"
  - "cold_start_wait"
  - "costs: before and after"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "enforcement: local_first"
  - "failovers to lagging replicas"
  - "idle regions"
  - "late costs of budgets"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: deny"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "removed regions"
  - "resets of rates"
  - "resets that are removed"
  - "stores that lose data"
  - "temporary limits"
  - "waiting callers"
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
heal: 48s
final: []
