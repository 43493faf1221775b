name: "random world"
about: "a region that has not reached a restored cluster spends the lost one's allowance in a period that begins after the restore"
seed: 794531621
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 152, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {jitter: 80ms, loss: 0.28380621906218995, duplicate: 0.24166840687240274}
log: {jitter: 1ms, unknown: 0.03275311784768777}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.25145581655423865, lost_replies: 0.026205205962589784, edits: 15s, limits: 3s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "callers who send in a row"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: per_region"
  - "late costs of budgets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: deny"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "rates that are removed and come back"
  - "repeated messages"
  - "restores of a backup"
  - "slow stores"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.125], [1s, 0.125], [1s, 3.125], [3s, 3.125]], every: 3s, cost: [1, 15], in_a_row: 16, pause: 3.2ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.125], [1s, 0.125], [1s, 3.125], [3s, 3.125]], every: 3s, in_a_row: 16, pause: 100µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.10526315789473684], [1s, 0.10526315789473684], [1s, 2.6315789473684212], [3s, 2.6315789473684212]], every: 3s, in_a_row: 19, pause: 800µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.14285714285714285], [1s, 0.14285714285714285], [1s, 3.5714285714285716], [3s, 3.5714285714285716]], every: 3s, cost: [1, 3], in_a_row: 14, pause: 1.6ms}
  - {region: us, key: "client=ann", points: [[0s, 0.25], [1s, 0.25], [1s, 6.25], [3s, 6.25]], every: 3s, in_a_row: 8, pause: 6.4ms}
  - {region: us, key: "client=bob", points: [[0s, 0.125], [1s, 0.125], [1s, 3.125], [3s, 3.125]], every: 3s, cost: [1, 3], in_a_row: 16, pause: 800µs}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 21, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 15, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 20}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 152, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 203, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 152, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.3, on_store_failure: local}}}
heal: 48s
final: []
