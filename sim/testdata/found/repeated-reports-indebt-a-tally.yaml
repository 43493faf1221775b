# generated from seed 869000358 at commit 29c2beb99e99
name: "random world"
about: "each copy of a report debited the tally of a shared limit, whose debt from a long outage then denied its users in the next one"
seed: 869000358
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.1080892040825081}
log: {jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.000902815357538056, nonsense: 1}
features:
  - "an outage of minutes"
  - "customers who move"
  - "customers who share a limit"
  - "fixed windows"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "repeated messages"
  - "steady customers through outages"
  - "store outages"
  - "two rates in a rule"
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
events:
  - {at: 1.255559s, do: outage, region: ap}
  - {at: 2m1.255559s, do: back, region: ap}
