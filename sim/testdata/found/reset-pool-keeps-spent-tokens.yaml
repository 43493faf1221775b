name: "random world"
about: "after a reset, the pool of the old name had tokens that a standing share had spent"
seed: 86201138
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_disconnect: deny, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 188, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 80ms, loss: 0.02423989257272715, held: 0.7542130622308163}
log: {jitter: 1ms, unknown: 0.01794491319722351}
faults: {outages: 10s, lost_replies: 0.009788092686267381, steps: 15s, limits: 3s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "a region that joins"
  - "anchors"
  - "budgets"
  - "clocks that are set"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "erasures"
  - "imported balances"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_disconnect: deny"
  - "on_store_failure by default"
  - "own rates"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "removed records"
  - "renewals"
  - "resets of rates"
  - "stalls of stores with two agents"
  - "store outages"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
events:
  - {at: 26s, do: join, region: eu}
heal: 48s
final: []
