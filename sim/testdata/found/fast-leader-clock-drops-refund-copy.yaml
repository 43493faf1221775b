name: "random world"
about: "after a restore, a leader whose clock was a minute ahead ignored the copy of two refunds as too old"
seed: 110100029
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 126, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 60/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 2ms, duplicate: 0.12854643016969783, late: 0.09900376752570313, held: 0.7716808490606812}
log: {commit: 5ms, jitter: 40ms, lost: 0.05111895919466147}
faults: {steps: 15s, nonsense: 1}
explore: true
features:
  - "budgets"
  - "clocks that are set"
  - "customers at half of their limits"
  - "days that pass at once"
  - "enforcement: local_first"
  - "idle regions"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "on_store_failure by default"
  - "overrides"
  - "planners that talk nonsense"
  - "repeated messages"
  - "restores of a backup"
  - "slow stores"
  - "stores that pause"
  - "two agents in each region"
wake_after: 35s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: eu, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 0.5}
  - {region: us, key: "guest=bob", steady: 30}
