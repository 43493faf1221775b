name: "random world"
about: "after a rename, the books did not reserve the allowances of a strict budget's former name"
seed: 78106872
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0, on_disconnect: deny, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms, loss: 0.01824438237230578, duplicate: 0.07865505019227996, late: 0.032600550480899194}
log: {commit: 5ms, jitter: 300ms, unknown: 0.13747930719674548}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.4589784153257207, nonsense: 1}
company: true
features:
  - "a company"
  - "changes of plan"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "no faults that lose charges"
  - "on_disconnect: deny"
  - "on_store_failure: local_full"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "renewals"
  - "repeated messages"
  - "slow stores"
  - "top-ups"
  - "top-ups that are taken back"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
heal: 48s
final: []
