name: "random world"
about: "a region's only agent admits from memory, after a request elsewhere has chosen a smaller plan"
seed: 96200420
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 95, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 95/day}
  - {domain: api, descriptor: {user: eve}, override: 190/day, name: "user=eve-6"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 1ms, duplicate: 0.009893046370885195}
log: {commit: 1ms, jitter: 1ms, lost: 0.009933398139140938, unknown: 0.010306503805081864}
clocks: {drift_ppm: 4900}
faults: {partitions: 20m0s, outages: 30m0s, lost_replies: 0.022944589845913035, kills: 1h0m0s, limits: 7m27s, nonsense: 0.007559539900725516}
explore: true
features:
  - "budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "hours instead of a minute"
  - "idle regions"
  - "killed agents"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: local"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "probes of budgets"
  - "repeated messages"
  - "restores of a backup"
  - "sliding windows"
  - "store outages"
  - "temporary limits"
  - "waiting callers"
wake_after: 35s
settle: 5s
duration: 2h1m55s
load:
  - {region: eu, key: "client=ann", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s}
  - {region: us, key: "client=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s}
events:
  - {at: 4m27.092643s, do: outage, region: eu}
  - {at: 25m10.68697s, do: back, region: eu}
  - {at: 23m20.933741s, do: outage, region: us}
  - {at: 31m35.637174s, do: back, region: us}
heal: 1h59m55s
final: []
