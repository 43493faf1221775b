name: "random world"
about: "Before cluster version 16, two refunds of 9 billion find no charge, and the export's sum of unplaced refunds stops at the first."
seed: 872002919
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {user: eve}, override: 18/day}
  - {domain: api, descriptor: {user: eve}, override: 36/day, name: "user=eve-7"}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms}
log: {lost: 0.11323480995122943, unknown: 0.17104609993597242}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.4705939294189593, lost_replies: 0.09301646163831015, edits: 15s, limits: 3s}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "an older cluster version that is upgraded"
  - "anchors"
  - "budgets"
  - "changes of algorithm"
  - "changes of plan"
  - "costs of billions"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "enforcement: per_region"
  - "erasures"
  - "holds of a few seconds"
  - "leaders with wrong clocks"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "meters"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "periods of 10^14"
  - "planners that wish at random"
  - "removed records"
  - "renewals"
  - "resets of budgets"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements of rates"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "temporary limits"
  - "temporary limits that expire"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 40], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: sliding_window_log, enforcement: per_region}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 32, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, enforcement: per_region}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.4, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, enforcement: per_region}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: sliding_window_log, enforcement: per_region}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 30, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: local}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 48s
final: []
