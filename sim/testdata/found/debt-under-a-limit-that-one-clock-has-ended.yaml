name: "random world"
about: "A temporary limit of 0 has ended only by the clock of the second agent of ap, which then admits a request into debt."
seed: 879001181
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40, max_debt: 20}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 400ms, loss: 0.15842080447350057, late: 0.08354637194205031, held: 0.6380210269195633}
log: {commit: 5ms, jitter: 1ms}
faults: {elections: 3s, partitions: 5s, kills: 10s, steps: 15s, edits: 15s, limits: 8s, nonsense: 0.5}
features:
  - "agents that renew every second"
  - "an older cluster version that is upgraded"
  - "clocks that are set"
  - "customers at half of their limits"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: local_first"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "max_debt"
  - "on_store_failure by default"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "temporary limits"
  - "temporary limits that expire"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40, max_debt: 20}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40, max_debt: 20}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40, max_debt: 20}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, burst: 40, max_debt: 20}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 5}
  - {region: eu, key: "client=ann", steady: 5}
  - {region: ap, key: "client=bob", steady: 10}
