# See docs/guarantees.md#known-issues.
name: "random world"
about: "An edit removes ann's own rule of 27, and lowers the general one from 300 to 10. sa seems to admit her by its old default allowance of 33."
seed: 877001001
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 2.5s, duplicate: 0.0718951398051554, late: 0.03173058047141858}
log: {jitter: 1ms, lost: 0.12551620550963902}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, lost_replies: 0.02978316913506597, steps: 15s, edits: 5s}
explore: true
features:
  - "budgets"
  - "changes of unit"
  - "clocks that are set"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: local_first"
  - "failovers to complete replicas"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: local"
  - "probes of budgets"
  - "rates that are removed and come back"
  - "repeated messages"
  - "resets of budgets"
  - "restores of a backup"
  - "steady demand after the healing"
  - "two agents in each region"
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 170, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 300, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 27, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 10, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 50, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: deny}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 19.26080954114493}
  - {region: ap, key: "client=bob", steady: 35.61511548274289}
  - {region: eu, key: "client=ann", steady: 28.093568535027735}
  - {region: eu, key: "client=bob", steady: 37.610995970749364}
  - {region: us, key: "client=ann", steady: 3.389282352938685}
  - {region: us, key: "client=bob", steady: 29.56837111986738}
  - {region: sa, key: "client=ann", steady: 9.320590281785762}
  - {region: sa, key: "client=bob", steady: 22.09734766628365}
