name: "random world"
about: "no rule counted a customer for 100 days, and their closed periods went as the manual says"
seed: 4179
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: leaky_bucket, standing_share: 0.3, on_disconnect: allow, burst: 40, shape: true}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 175, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 175/month}
  - {domain: api, descriptor: {user: eve}, override: 350/month, name: "user=eve-5"}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {jitter: 80ms, duplicate: 0.19848746388969554, held: 0.516888181377984}
log: {commit: 1ms}
clocks: {drift_ppm: 4900}
faults: {resets: 10s, outages: 10s, frozen: 0.5, lost_replies: 0.07071340009326653, edits: 5s, limits: 8s, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "frozen clocks"
  - "late costs of budgets"
  - "leaders with wrong clocks"
  - "leaky buckets"
  - "lines that are lost unnoticed"
  - "lost replies of stores"
  - "merged accounts"
  - "on_cold_start: admit"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "raised rates"
  - "refunds without a reservation"
  - "removed records"
  - "repeated messages"
  - "settlements of rates"
  - "stalls of stores with two agents"
  - "store outages"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15], afterwards: settle}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3], afterwards: settle}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: leaky_bucket, standing_share: 0.9, on_disconnect: allow, burst: 400, shape: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 17, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.3, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: leaky_bucket, standing_share: 0.6, on_disconnect: allow, burst: 40, shape: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 17, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: leaky_bucket, standing_share: 0.9, on_disconnect: allow, burst: 80, shape: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 175, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 345, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: leaky_bucket, standing_share: 0.3, on_disconnect: allow, burst: 400, shape: true}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 525, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local}}}
heal: 48s
final: []
