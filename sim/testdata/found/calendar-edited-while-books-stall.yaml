name: "random world"
about: "the books stand still for a period, its calendar is edited, and a period that ends past the hour stays closed"
seed: 97300564
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3, cold_start_wait: 50ms}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 180, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 180, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 540, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 1ms, jitter: 2ms, duplicate: 0.24166478614449555, late: 0.02065351925437885, held: 0.335228343367059}
log: {commit: 1ms, jitter: 300ms, lost: 0.09694509909505565}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 15s, lost_replies: 0.025715005968483775, edits: 15s, limits: 8s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "cold_start_wait"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "probes of budgets"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "sliding windows"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that pause"
  - "temporary limits"
  - "top-ups"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 4, quota: {algorithm: sliding_window_log, standing_share: 0.4, cold_start_wait: 50ms}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 180, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.6, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 180, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.6, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 540, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.6, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 4, quota: {algorithm: sliding_window_log, standing_share: 0.1, cold_start_wait: 50ms}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 18, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 18, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 54, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 4, quota: {algorithm: sliding_window_log, standing_share: 0.6, cold_start_wait: 50ms}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 90, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 90, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 270, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 20, quota: {algorithm: sliding_window_log, standing_share: 0.9, cold_start_wait: 50ms}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 180, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.6, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 180, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.6, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 540, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.6, on_store_failure: local, counter: plan}}}]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 10.597710628128143}
  - {region: ap, key: "client=bob", steady: 4.467161575089649}
  - {region: eu, key: "client=ann", steady: 3.06676134524001}
  - {region: eu, key: "client=bob", steady: 1.316674414932466}
