name: "random world"
about: "a paused Redis runs its queued checks before it is charged what the agents have admitted from memory"
seed: 97300426
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
log: {commit: 5ms, lost: 0.08922162002706367}
clocks: {drift_ppm: 4900}
faults: {edits: 15s, limits: 8s, nonsense: 0.5}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "changes of plan"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "imported balances"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "raised rates"
  - "rates that are removed and come back"
  - "refunds of rates"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "slow stores"
  - "stalls of stores with two agents"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 10], afterwards: refund}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 10], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 80}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 200}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 80}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 20}}}
heal: 48s
final: []
