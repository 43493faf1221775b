name: "random world"
about: "a region has not reported for a whole period, and admits more than a lowered limit"
seed: 97300497
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 123, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: deny, enforcement: local_first}}}
    - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 1.5s, loss: 0.019172630340209162, duplicate: 0.26504922789744484, held: 0.9091173486767313}
log: {commit: 5ms, jitter: 300ms, lost: 0.055930385802073414}
faults: {elections: 3s, loyal: 0.10210143489092216, lost_replies: 0.03271327418868919, kills: 10s, edits: 5s}
explore: true
features:
  - "budgets"
  - "changes of algorithm"
  - "changes of enforcement"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "edits of rules and weights"
  - "elections"
  - "killed agents"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "meters"
  - "on_store_failure: allow"
  - "planners that wish at random"
  - "probes of budgets"
  - "rates that are removed and come back"
  - "refunds of budgets"
  - "refunds of rates"
  - "repeated messages"
  - "steady demand after the healing"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15], afterwards: refund}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 10], afterwards: refund}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15], afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 20, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: allow}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 369, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 719, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: minute, requests_per_unit: 6, quota: {algorithm: fixed_window, enforcement: strict, on_store_failure: allow, standing_share: 0.5}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 12, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: deny, enforcement: local_first}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: allow}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 123, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, enforcement: strict, on_store_failure: allow, standing_share: 0.9}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 369, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 188, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: deny}}}
      - {key: model, rate_limit: {unit: month, quota: {meter: true}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 3.462573125789345}
  - {region: ap, key: "client=bob", steady: 0.20525787241007887}
  - {region: eu, key: "client=ann", steady: 6.824540194254779}
  - {region: eu, key: "client=bob", steady: 1.805431025419482}
  - {region: us, key: "client=ann", steady: 5.430303096194693}
  - {region: us, key: "client=bob", steady: 1.9109113660035977}
  - {region: sa, key: "client=ann", steady: 6.08060489162487}
  - {region: sa, key: "client=bob", steady: 3.2956860690847094}
