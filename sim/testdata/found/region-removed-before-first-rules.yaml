name: "random world"
about: "a region that was removed before its first rules came back with full standing shares"
seed: 86100338
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {jitter: 1.5s, duplicate: 0.17702692330364114, late: 0.05863444282562226}
log: {commit: 5ms, lost: 0.16785381733889249, unknown: 0.19466343044445186}
faults: {elections: 30s, partitions: 15s, outages: 10s, frozen: 0.5, kills: 10s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "elections"
  - "frozen clocks"
  - "idle regions"
  - "killed agents"
  - "late messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "removed regions"
  - "repeated messages"
  - "slow stores"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
wake_after: 35s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
heal: 48s
final:
  - {region: ap, key: "client=bob", steady: 0.9731117968009615}
  - {region: eu, key: "client=ann", steady: 0.702577543522207}
  - {region: us, key: "client=bob", steady: 0.5875891668342563}
