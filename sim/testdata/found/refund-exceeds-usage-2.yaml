name: "random world"
about: "a region spent a refund after the usage had fallen below it"
seed: 85300590
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 80, quota: {algorithm: fixed_window, align: epoch, standing_share: 1, on_store_failure: local, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms, late: 0.03421695705220631}
log: {jitter: 300ms}
faults: {partitions: 15s, resets: 20s, lost_replies: 0.0806400038626265, edits: 5s}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "days that pass at once"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "late costs of budgets"
  - "late messages"
  - "local-first budgets"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "partitions"
  - "planners that wish at random"
  - "raised rates"
  - "rates that are removed and come back"
  - "refunds of budgets"
  - "steady demand after the healing"
  - "stores that lose data"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 8, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.4, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 3, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.4, on_store_failure: local, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, enforcement: local_first, burst: 400}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 80, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 33, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, enforcement: local_first, burst: 80}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 80, quota: {algorithm: fixed_window, align: epoch, standing_share: 1, on_store_failure: local, enforcement: local_first}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, enforcement: local_first, burst: 400}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 80, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.6725509488246377}
  - {region: ap, key: "client=bob", steady: 1.1673820810130253}
  - {region: eu, key: "client=ann", steady: 0.013289158676876633}
  - {region: eu, key: "client=bob", steady: 0.7267698148994763}
