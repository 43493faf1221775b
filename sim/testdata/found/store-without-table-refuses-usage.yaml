name: "random world"
about: "an agent stops in a partition before its new Redis has had a table, so Redis refuses its usage"
seed: 93100015
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 80ms, loss: 0.011741897328131145}
log: {commit: 1ms, jitter: 40ms, unknown: 0.14313113014242523}
faults: {elections: 30s, loyal: 0.8718642899046105, partitions: 15s, lost_replies: 0.03926544758789252, kills: 10s, steps: 15s, nonsense: 1}
explore: true
features:
  - "a region that joins"
  - "agents that stop as planned"
  - "budgets"
  - "callers who send in a row"
  - "clocks that are set"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "idle regions"
  - "killed agents"
  - "late costs of budgets"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "probes of budgets"
  - "resets of budgets"
  - "settlements of rates"
wake_after: 35s
settle: 5s
duration: 49s
load:
  - {region: eu, key: "client=bob", points: [[0s, 0.16666666666666666], [1s, 0.16666666666666666], [1s, 4.166666666666667], [3s, 4.166666666666667]], every: 3s, in_a_row: 12, pause: 50µs}
events:
  - {at: 19s, do: join, region: eu}
heal: 48s
final: []
