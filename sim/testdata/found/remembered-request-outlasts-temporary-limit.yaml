# generated from seed 866000408 at commit 008181bbeb9c
name: "random world"
about: "an agent kept deciding a remembered request by a temporary limit that had ended"
seed: 866000408
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, burst: 600}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 80ms, loss: 0.0309684493604098, duplicate: 0.22541001883665174, late: 0.05488273120684883, held: 0.6827398147015276}
log: {commit: 1ms, jitter: 1ms}
faults: {elections: 8s, edits: 5s, limits: 8s, nonsense: 0.5}
prefetch: true
features:
  - "changes of enforcement"
  - "edits of rules and weights"
  - "elections"
  - "failovers to complete replicas"
  - "late messages"
  - "lost messages"
  - "lowered rates"
  - "on_store_failure: deny"
  - "own rates"
  - "planners that talk nonsense"
  - "prefetching"
  - "repeated messages"
  - "temporary limits"
  - "temporary limits that expire"
  - "waiting callers"
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 300, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 300}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 300, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 300}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 600}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: deny, burst: 600}}}
heal: 48s
final: []
