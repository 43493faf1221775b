name: "random world"
about: "Repeated messages are charged to a tenant's window, and both stores fail. The agent repeats its one denial to the tenant's other users."
seed: 876001438
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: sliding_window_log}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 7}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.2748949647504125}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s}
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "customers who move"
  - "customers who share a limit"
  - "idle regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "repeated messages"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
events:
  - {at: 5.319456s, do: outage, region: ap}
  - {at: 6.616884s, do: back, region: ap}
  - {at: 9.29107s, do: outage, region: ap}
  - {at: 10.714253s, do: back, region: ap}
  - {at: 13.767385s, do: outage, region: ap}
  - {at: 15.600934s, do: back, region: ap}
  - {at: 18.379156s, do: outage, region: ap}
  - {at: 19.840346s, do: back, region: ap}
  - {at: 22.251284s, do: outage, region: ap}
  - {at: 23.747089s, do: back, region: ap}
  - {at: 27.436124s, do: outage, region: ap}
  - {at: 28.708076s, do: back, region: ap}
  - {at: 31.293239s, do: outage, region: ap}
  - {at: 33.020938s, do: back, region: ap}
  - {at: 35.580583s, do: outage, region: ap}
  - {at: 37.00074s, do: back, region: ap}
  - {at: 40.287788s, do: outage, region: ap}
  - {at: 41.771418s, do: back, region: ap}
