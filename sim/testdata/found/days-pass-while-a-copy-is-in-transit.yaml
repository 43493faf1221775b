name: "random world"
about: "days are skipped while a copy from before a restore is in transit, so the simulator must age it"
seed: 99200086
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 2, agents: 2}
  - {name: "r5", weight: 1, agents: 2}
  - {name: "r6", weight: 3, agents: 2}
  - {name: "r7", weight: 3, agents: 2}
  - {name: "r8", weight: 1, agents: 2}
  - {name: "r9", weight: 3, agents: 2}
  - {name: ra, weight: 3, agents: 2}
  - {name: rb, weight: 2, agents: 2}
  - {name: rc, weight: 2, agents: 2}
network: {delay: 75ms, loss: 0.030642068901996777}
log: {commit: 5ms, lost: 0.01225250549580581, unknown: 0.12369097569056936}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, outages: 10s, edits: 5s}
company: true
explore: true
features:
  - "a company"
  - "budgets"
  - "changes of plan"
  - "changes of unit"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "fixed windows"
  - "idle regions"
  - "imported balances"
  - "late costs of budgets"
  - "lost messages"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure: allow"
  - "planners that wish at random"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "restores of a backup"
  - "rushes during a rename"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: "r6", key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: "r7", key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: "r8", key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: "r8", key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: "r9", key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: ra, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ra, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: rb, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: rc, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 2, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 42, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.2}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: token_bucket, standing_share: 0.2, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.9}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 42, quota: {algorithm: token_bucket, standing_share: 0.6, on_store_failure: local}}}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 0.02137345125866691}
  - {region: eu, key: "client=bob", steady: 0.03453741685052121}
  - {region: us, key: "client=ann", steady: 0.14368422490476526}
  - {region: us, key: "client=bob", steady: 0.002532711614530984}
  - {region: sa, key: "client=ann", steady: 0.09250822059618326}
  - {region: "r6", key: "client=ann", steady: 0.13810792249423876}
  - {region: "r6", key: "client=bob", steady: 0.135881884568288}
  - {region: "r8", key: "client=ann", steady: 0.01571144617997381}
  - {region: "r8", key: "client=bob", steady: 0.029426602500983258}
  - {region: "r9", key: "client=ann", steady: 0.0929591510068552}
  - {region: "r9", key: "client=bob", steady: 0.028581165808664617}
  - {region: ra, key: "client=ann", steady: 0.11792296935857902}
  - {region: rb, key: "client=ann", steady: 0.12477087845905405}
  - {region: rb, key: "client=bob", steady: 0.13455338564210675}
