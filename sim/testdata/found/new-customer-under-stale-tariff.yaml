name: "random world"
about: "a new customer comes to a local-first region that still has the higher tariff"
seed: 78108508
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 2ms, loss: 0.13811757380052356, duplicate: 0.26818308186218975, late: 0.022561125923635374, held: 0.9818406610921632}
log: {commit: 1ms, jitter: 1ms, unknown: 0.17173494130676564}
faults: {elections: 8s, edits: 5s}
company: true
features:
  - "a company"
  - "anchors"
  - "callers who send in a row"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: local_first"
  - "erasures"
  - "late messages"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "prepaid budgets"
  - "rates that are removed and come back"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "stores that pause"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.5], [5s, 0.5], [5s, 12.5], [7s, 12.5]], every: 7s, cost: [1, 3], in_a_row: 4, pause: 400µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.14285714285714285], [5s, 0.14285714285714285], [5s, 3.5714285714285716], [7s, 3.5714285714285716]], every: 7s, cost: [1, 3], in_a_row: 14, pause: 50µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.14285714285714285], [5s, 0.14285714285714285], [5s, 3.5714285714285716], [7s, 3.5714285714285716]], every: 7s, cost: [1, 3], in_a_row: 14, pause: 1.6ms}
  - {region: eu, key: "client=bob", points: [[0s, 0.4], [5s, 0.4], [5s, 10], [7s, 10]], every: 7s, cost: [1, 15], in_a_row: 5, pause: 800µs}
  - {region: us, key: "client=ann", points: [[0s, 0.11764705882352941], [5s, 0.11764705882352941], [5s, 2.9411764705882355], [7s, 2.9411764705882355]], every: 7s, cost: [1, 3], in_a_row: 17, pause: 1.6ms}
  - {region: us, key: "client=bob", points: [[0s, 0.14285714285714285], [5s, 0.14285714285714285], [5s, 3.5714285714285716], [7s, 3.5714285714285716]], every: 7s, cost: [1, 15], in_a_row: 14, pause: 1.6ms}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.1812590118287756}
  - {region: ap, key: "client=bob", steady: 1.8671086248884174}
  - {region: eu, key: "client=ann", steady: 1.5315917261588161}
  - {region: eu, key: "client=bob", steady: 0.6844397223471441}
  - {region: us, key: "client=ann", steady: 1.1580875144333618}
  - {region: us, key: "client=bob", steady: 0.17420818977524966}
