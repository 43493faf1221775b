name: "random world"
about: "when a bucket became a fixed window, a waiting refund cancelled later charges"
seed: 69210949
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.9}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 37, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: deny, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 1ms, jitter: 2.5s, loss: 0.024567543648681644, held: 0.8450925353841893}
log: {commit: 1ms, jitter: 300ms, lost: 0.07936729820641238, unknown: 0.0004956409448906074}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.07422410183138672, partitions: 15s, steps: 15s, edits: 5s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "agents that stop as planned"
  - "anchors"
  - "budgets"
  - "callers with deadlines"
  - "changes of algorithm"
  - "changes of enforcement"
  - "changes of plan"
  - "clocks that are set"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "idle regions"
  - "imported balances"
  - "late costs of budgets"
  - "local-first budgets"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "merged accounts"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "probes of budgets"
  - "refunds of budgets"
  - "resets of customers"
  - "settlements of rates"
  - "sliding windows"
  - "slow stores"
  - "top-ups that are taken back"
wake_after: 35s
deadline: 20ms
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: settle}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 37, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: sliding_window_log, enforcement: strict, on_store_failure: local, standing_share: 0.8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 111, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.3, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: local, standing_share: 0.3, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 37, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 6, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 111, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.6, on_store_failure: deny}}}
heal: 48s
final: []
