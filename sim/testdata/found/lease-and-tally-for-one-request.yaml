name: "random world"
about: "one limit of a request awaits its lease, and the other, which only a tally can pay, denies it meanwhile"
seed: 872000042
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 600}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: sliding_window_log}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 11}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 80ms}
log: {jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.010424245334684036}
prefetch: true
features:
  - "a raise during an outage"
  - "a store that flaps"
  - "agents that renew every second"
  - "customers at half of their limits"
  - "customers who move"
  - "customers who share a limit"
  - "idle regions"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "prefetching"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
wake_after: 35s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
events:
  - {at: 5.475234s, do: outage, region: ap}
  - {at: 15.284209s, do: back, region: ap}
  - {at: 15.503068s, do: outage, region: ap}
  - {at: 23.322693s, do: back, region: ap}
  - {at: 23.506807s, do: outage, region: ap}
  - {at: 30.826857s, do: back, region: ap}
  - {at: 31.012162s, do: outage, region: ap}
  - {at: 38.277327s, do: back, region: ap}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 300}
  - {region: eu, key: "client=bob", steady: 75}
  - {region: ap, key: "client=bob", steady: 75}
  - {region: sa, key: "client=bob", steady: 75}
  - {region: us, key: "client=bob", steady: 75}
