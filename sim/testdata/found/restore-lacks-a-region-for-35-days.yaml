# generated from seed 864000018
name: "random world"
about: "a restored cluster lacks a region, and forgets its lines 35 days later, before it returns"
seed: 864000018
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, enforcement: local_first, burst: 200, max_debt: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 20ms, loss: 0.012288494396195448, late: 0.09694616410559453}
log: {commit: 5ms, jitter: 1ms, lost: 0.014689840891473273}
faults: {partitions: 15s, resets: 10s, lost_replies: 0.04864697969720198, kills: 10s, edits: 15s, limits: 3s, nonsense: 0.5}
prefetch: true
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "anchors"
  - "callers with deadlines"
  - "changes of plan"
  - "costs of billions"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "erasures"
  - "holds of a few seconds"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "max_debt"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random for customers"
  - "prefetching"
  - "prepaid budgets"
  - "raised rates"
  - "refunds without a reservation"
  - "removed regions"
  - "resets of customers"
  - "restores of a backup"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "stores that lose data"
  - "temporary limits"
  - "temporary limits that expire"
  - "top-ups"
  - "two agents in each region"
deadline: 20ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s, cost: [1, 2]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s, cost: [1, 2]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: us, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, enforcement: local_first, burst: 200, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2000, quota: {algorithm: token_bucket, enforcement: local_first, burst: 2000, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, enforcement: local_first, burst: 200, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2000, quota: {algorithm: token_bucket, enforcement: local_first, burst: 2000, max_debt: 60}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 338.61873853877034}
  - {region: ap, key: "guest=bob", steady: 304.00871664838417}
  - {region: eu, key: "client=ann", steady: 103.32433784392809}
  - {region: eu, key: "guest=bob", steady: 366.79822060923965}
  - {region: us, key: "client=ann", steady: 277.5546571388608}
  - {region: us, key: "guest=bob", steady: 285.72919285232217}
