# generated from seed 870000463 at commit 2d5435be3226
name: "random world"
about: "a request that had waited past an outage got refill from memory that the store had handed out"
seed: 870000463
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, on_disconnect: hold, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 60/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 1ms, jitter: 2ms, late: 0.059783040304518045, held: 0.8381292392070383}
log: {commit: 5ms, jitter: 1ms, unknown: 0.10306389637308185}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.6865914276744863, edits: 5s}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "a plan with overage"
  - "a region that joins"
  - "a store that flaps"
  - "an older cluster version that is upgraded"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "costs of billions"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "erasures"
  - "holds of a few seconds"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_disconnect: hold"
  - "on_store_failure: local"
  - "overrides"
  - "periods of 10^14"
  - "planners that wish at random for customers"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "resets of rates"
  - "resets that are removed"
  - "restores of a backup"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "slow stores"
  - "top-ups"
  - "top-ups that are taken back"
settle: 5s
duration: 26s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
events:
  - {at: 5.9s, do: join, region: eu}
  - {at: 4.038225s, do: outage, region: ap}
  - {at: 5.196034s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.8, on_disconnect: hold, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 81, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.7, on_disconnect: hold, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 36, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 2, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.5, on_disconnect: hold, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.2, on_disconnect: hold, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 216, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 430, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: local}}}
heal: 6s
final: []
