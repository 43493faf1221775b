name: "random world"
about: "a leader that had loaded a snapshot did not know that a rule had come back, and left a region without a custom limit"
seed: 252104217
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.1}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 88, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 88, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 88, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 88, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {jitter: 1.5s, loss: 0.05614333867563826, duplicate: 0.1899752132864519, held: 0.5224120638547587}
log: {commit: 5ms, jitter: 1ms, unknown: 0.07259895093642324}
clocks: {drift_ppm: 4900}
faults: {lost_replies: 0.0608545688450281, kills: 10s, edits: 5s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "changes of unit"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "fixed windows"
  - "killed agents"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: local"
  - "own rates"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "probes of budgets"
  - "raised rates"
  - "rates that are removed and come back"
  - "repeated messages"
  - "two agents in each region"
  - "two rates in a rule"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 78, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 792, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, unit_multiplier: 2, requests_per_unit: 120, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.2}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 8, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 1, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 8, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 24, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 8, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 8, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: first, unit: minute, requests_per_unit: 6, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.8}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 792, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.6}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 88, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 88, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 264, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 88, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 88, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
heal: 48s
final: []
