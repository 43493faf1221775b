name: "random world"
about: "the lender and the borrower of a share were both down, and each tally deducted the negative pool, so that share was in neither"
seed: 351001204
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.1}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 8}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 20ms, jitter: 2ms}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 0.5}
features:
  - "agents that renew every second"
  - "an outage of minutes"
  - "customers at half of their limits"
  - "customers who move"
  - "customers who share a limit"
  - "failovers to complete replicas"
  - "fixed windows"
  - "idle regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
settle: 5s
duration: 4m48s
served_from: 3m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
events:
  - {at: 23.609167s, do: outage, region: ap}
  - {at: 2m23.609167s, do: back, region: ap}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 0.041666666666666664}
  - {region: eu, key: "client=bob", steady: 0.041666666666666664}
