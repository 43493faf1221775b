name: "random world"
about: "a new time zone had a window that began before the last period ended, and Cap did not see usage as late"
seed: 871000454
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 171/day}
  - {domain: api, descriptor: {user: eve}, override: 342/day, name: "user=eve-6"}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms, loss: 0.012837688708698706, late: 0.08667385168908143}
log: {commit: 5ms}
clocks: {drift_ppm: 4900}
faults: {resets: 10s, outages: 10s, kills: 10s, edits: 5s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "costs: before and after"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "failovers to complete replicas"
  - "killed agents"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lowered rates"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "own rates"
  - "planners that talk nonsense"
  - "refunds of budgets"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.4, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.4, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.4, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, burst: 20}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 140, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 171, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 85, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 7.726215702085703}
  - {region: ap, key: "client=bob", steady: 1.1544023127622935}
  - {region: eu, key: "client=ann", steady: 4.606439400691041}
  - {region: eu, key: "client=bob", steady: 5.49983226158599}
  - {region: us, key: "client=ann", steady: 7.389993247759608}
  - {region: us, key: "client=bob", steady: 6.962497542471301}
