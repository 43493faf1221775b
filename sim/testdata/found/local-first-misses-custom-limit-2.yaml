name: "random world"
about: "a local-first region has not heard of a custom limit below the plan"
seed: 78103345
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: deny, standing_share: 0}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 51, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {user: eve}, override: 51/month}
  - {domain: api, descriptor: {user: eve}, override: 102/month, name: "user=eve-7"}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 80ms, loss: 0.0041547936967665415, duplicate: 0.22314041158176404, late: 0.04382554219982296}
log: {jitter: 300ms, lost: 0.022220097766837556}
faults: {elections: 8s, loyal: 0.7293873187773952, partitions: 5s, outages: 10s, lost_replies: 0.0381866970303891, steps: 15s, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "changes of plan"
  - "clocks that are set"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "erasures"
  - "idle regions"
  - "imported balances"
  - "late messages"
  - "leaders with wrong clocks"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: deny"
  - "overrides of budgets"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "removed records"
  - "repeated messages"
  - "resets of customers"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "store outages"
  - "top-ups"
  - "two agents in each region"
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
heal: 48s
final: []
