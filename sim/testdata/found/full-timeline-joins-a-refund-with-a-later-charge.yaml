name: "random world"
about: "a full timeline joined a partly placed refund with a later charge, which the rest of the refund then cancelled"
seed: 471080612
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {user: eve}, override: 19/day}
  - {domain: api, descriptor: {user: eve}, override: 38/day, name: "user=eve-7"}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {jitter: 80ms, loss: 0.010115033427740555, late: 0.03836022003201555, held: 0.8593845402532814}
log: {commit: 1ms, lost: 0.09065520538332433, unknown: 0.015965585896672987}
faults: {loyal: 0.27707856978760625, partitions: 15s, resets: 20s, edits: 15s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "changes of unit"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "edits of rules and weights"
  - "fixed windows"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure: local_full"
  - "overrides of budgets"
  - "partitions"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "raised rates"
  - "refunds of budgets"
  - "refunds of rates"
  - "steady demand after the healing"
  - "stores that lose data"
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 2, requests_per_unit: 100, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.9}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 10, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.5}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 4, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.9}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.050025802234895014}
  - {region: ap, key: "client=bob", steady: 0.19010743923648202}
  - {region: eu, key: "client=ann", steady: 0.31780072435512885}
  - {region: eu, key: "client=bob", steady: 0.3517534584099831}
