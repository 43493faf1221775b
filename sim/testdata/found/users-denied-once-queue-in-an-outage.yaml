# generated from seed 852000514 at commit 1939207b
name: "random world"
about: "users who had been denied once counted as threats; when their second region's store failed too, their payments in flight filled the cap of their shared limit"
seed: 852000514
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 60}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 3}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.2210121982938039}
log: {commit: 1ms, jitter: 1ms}
faults: {outages: 10s, lost_replies: 0.09892461055398477}
prefetch: true
features:
  - "agents that renew every second"
  - "an outage of minutes"
  - "customers who move"
  - "customers who share a limit"
  - "failovers to complete replicas"
  - "idle regions"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "prefetching"
  - "repeated messages"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
  - "stores that pause"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 300], [17s, 300]], every: 17s}
events:
  - {at: 22.620481s, do: outage, region: ap}
  - {at: 2m22.620481s, do: back, region: ap}
