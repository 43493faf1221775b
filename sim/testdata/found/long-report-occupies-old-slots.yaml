name: "random world"
about: "the first report without the store spans five windows, and the leader takes all of its slots for occupied"
seed: 32
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: sliding_window_log}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 80ms}
log: {commit: 1ms, jitter: 1ms}
faults: {outages: 10s, lost_replies: 0.03449258958610966, nonsense: 1}
features:
  - "a raise during an outage"
  - "a single region"
  - "a store that flaps"
  - "customers who share a limit"
  - "failovers to complete replicas"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 5s
duration: 25s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
events:
  - {at: 5.838481s, do: outage, region: ap}
  - {at: 9.386627s, do: back, region: ap}
  - {at: 12.301206s, do: outage, region: ap}
  - {at: 14.795966s, do: back, region: ap}
  - {at: 17.823551s, do: outage, region: ap}
  - {at: 20.514711s, do: back, region: ap}
heal: 22s
final: []
