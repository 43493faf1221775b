name: "random world"
about: "Redis fails while a key is in debt, and the in-memory bucket spends the refill that repays it"
seed: 96204278
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 111, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {jitter: 80ms, loss: 0.14846266174990924}
faults: {elections: 30s, resets: 20s, outages: 10s, lost_replies: 0.060673560069501004, kills: 10s, steps: 15s, edits: 15s, nonsense: 1}
explore: true
features:
  - "budgets"
  - "clocks that are set"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: per_region"
  - "idle regions"
  - "killed agents"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost messages"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "raised rates"
  - "rates that are removed and come back"
  - "renamed rates"
  - "resets of budgets"
  - "settlements of rates"
  - "store outages"
  - "stores that lose data"
wake_after: 35s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, afterwards: settle}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 55, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 400}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 11, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 40}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 333, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 111, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
heal: 48s
final: []
