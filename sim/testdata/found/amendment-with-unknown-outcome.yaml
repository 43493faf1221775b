name: "random world"
about: "a custom limit was committed although its proposal had timed out, and the leader told no region"
seed: 381000560
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 10}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 43, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.002825639727263185, duplicate: 0.01004425741486964, held: 0.8142356154132295}
log: {commit: 5ms, jitter: 40ms, lost: 0.016795477921865826, unknown: 0.031925775761763}
clocks: {drift_ppm: 4900}
faults: {elections: 20m0s, loyal: 0.2841838671001974, partitions: 20m0s, outages: 30m0s, frozen: 0.5, kills: 1h0m0s}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "anchors"
  - "budgets"
  - "callers with deadlines"
  - "changes of plan"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "elections"
  - "frozen clocks"
  - "hours instead of a minute"
  - "idle regions"
  - "imported balances"
  - "killed agents"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure by default"
  - "partitions"
  - "prepaid budgets"
  - "refunds of budgets"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "settlement marks that can be lost"
  - "settlements of rates"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
deadline: 20ms
settle: 5s
duration: 2h29m55s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.001], [7m0s, 0.001], [7m0s, 8], [7m2s, 8]], every: 7m2s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 0.001], [7m0s, 0.001], [7m0s, 8], [7m2s, 8]], every: 7m2s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 0.001], [7m0s, 0.001], [7m0s, 8], [7m2s, 8]], every: 7m2s, cost: [1, 3]}
events:
  - {at: 1h1m3.888282s, do: outage, region: ap}
  - {at: 1h28m27.953398s, do: back, region: ap}
heal: 1h59m55s
final:
  - {region: ap, key: "client=ann", steady: 0.04330321173942506}
