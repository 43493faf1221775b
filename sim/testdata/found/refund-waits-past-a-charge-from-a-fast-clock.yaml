name: "random world"
about: "the checker gave a waiting refund to a later charge from a fast clock, and lacked it for its own"
seed: 230005027
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 600}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 170, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, loss: 0.162210125141526, duplicate: 0.2250405058637266, late: 0.08081367520060527, held: 0.9810362581217622}
log: {commit: 5ms, jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {steps: 15s, edits: 15s, limits: 3s}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "changes of unit"
  - "clocks that are set"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "late messages"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lowered rates"
  - "on_store_failure by default"
  - "own rates"
  - "prefetching"
  - "refunds of budgets"
  - "repeated messages"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that pause"
  - "temporary limits"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0.5, burst: 60}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 510, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 896, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 300, quota: {algorithm: token_bucket, standing_share: 0, burst: 300}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 170, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 300, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 300}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 170, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 600, quota: {algorithm: token_bucket, standing_share: 0.2, burst: 600}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 170, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: local}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 775.7034263955022}
  - {region: ap, key: "client=bob", steady: 294.91743787577474}
  - {region: eu, key: "client=ann", steady: 788.7443894401177}
  - {region: eu, key: "client=bob", steady: 1017.6814129523618}
  - {region: us, key: "client=ann", steady: 450.9855256451746}
  - {region: us, key: "client=bob", steady: 270.38880640710425}
