name: "random world"
about: "A temporary raise of a fixed window expires while two regions have no session. Their stores withhold the refunds that follow, but keep them, so the auditor must count them."
seed: 873002877
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 183, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 1, agents: 1}
network: {jitter: 80ms, duplicate: 0.0005948271725449205}
log: {jitter: 40ms, lost: 0.13651923749556294, unknown: 0.08761381642207569}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.234110646413337, partitions: 5s, lost_replies: 0.08913620083268067, edits: 15s, limits: 3s}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers with deadlines"
  - "changes of enforcement"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "failovers to complete replicas"
  - "fixed windows"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "refunds of budgets"
  - "refunds of rates"
  - "repeated messages"
  - "steady demand after the healing"
  - "temporary limits"
  - "temporary limits that expire"
deadline: 200ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: us, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: sa, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, enforcement: per_region}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 549, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 395, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 6, quota: {algorithm: fixed_window, enforcement: per_region}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 183, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, enforcement: per_region}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 549, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 2, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 6, quota: {algorithm: fixed_window, enforcement: per_region}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 90, quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: local}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.9474437178466739}
  - {region: ap, key: "guest=bob", steady: 1.53821207927034}
  - {region: eu, key: "client=ann", steady: 1.7501348883365964}
  - {region: eu, key: "guest=bob", steady: 0.9585602005914784}
  - {region: us, key: "client=ann", steady: 1.8274634097656757}
  - {region: us, key: "guest=bob", steady: 0.9791221356258182}
  - {region: sa, key: "client=ann", steady: 1.1278885655728172}
  - {region: sa, key: "guest=bob", steady: 1.3503870888238612}
