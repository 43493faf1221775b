name: "random world"
about: "at cluster version 4 the last entry of a batch chose the plan, and the auditor took that of its refund"
seed: 404
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 10, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 10/day}
  - {domain: api, descriptor: {user: eve}, override: 20/day, name: "user=eve-5"}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {jitter: 80ms, held: 0.29036953496478013}
log: {jitter: 300ms, lost: 0.006508325620437083, unknown: 0.15369610037040202}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.9502103184336574, lost_replies: 0.010291737754359431, edits: 5s, limits: 8s}
cluster_version: 4
explore: true
features:
  - "an older cluster version that is upgraded"
  - "budgets"
  - "changes of unit"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "fixed windows"
  - "idle regions"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: deny"
  - "overrides of budgets"
  - "planners that wish at random"
  - "refunds of budgets"
  - "steady demand after the healing"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m48s
load: []
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 5, quota: {algorithm: token_bucket, standing_share: 0.6, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 2, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 10, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 3, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
heal: 48s
final:
  - {region: ap, key: "client=bob", steady: 1.1521290852036252}
  - {region: eu, key: "client=bob", steady: 0.6706083566648211}
