name: "random world"
about: "a region has not reported for a whole period, and spends a refund beyond a lowered limit"
seed: 96204669
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 106, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 1.5s, loss: 0.2574822117478404, late: 0.08605216943055631}
log: {commit: 5ms, jitter: 40ms, unknown: 0.16471571955621275}
faults: {loyal: 0.5915610641763046, resets: 20s, kills: 10s, edits: 5s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers with deadlines"
  - "days that pass at once"
  - "edits of rules and weights"
  - "idle regions"
  - "killed agents"
  - "late messages"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure by default"
  - "own rates"
  - "planners that talk nonsense"
  - "raised rates"
  - "refunds of budgets"
  - "slow stores"
  - "stores that lose data"
  - "stores that pause"
  - "two agents in each region"
wake_after: 35s
deadline: 200ms
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.4, burst: 400}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 10, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.7, burst: 8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 53, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: deny, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, standing_share: 0.4, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 53, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 318, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: deny, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 197, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: deny, enforcement: local_first}}}
heal: 48s
final: []
