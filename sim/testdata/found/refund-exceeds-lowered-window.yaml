name: "random world"
about: "a refund was larger than a lowered fixed window, and the auditor did not let all of it be spent again"
seed: 77100121
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: local, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {duplicate: 0.033006014029143715}
log: {commit: 5ms, jitter: 300ms, lost: 0.04229575235073835}
faults: {elections: 30s, partitions: 5s, steps: 15s, edits: 5s, limits: 8s, nonsense: 0.5}
features:
  - "a region that joins"
  - "agents that renew every second"
  - "clocks that are set"
  - "edits of rules and weights"
  - "elections"
  - "fixed windows"
  - "lost proposals"
  - "lowered rates"
  - "on_disconnect: allow"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "rates that are removed and come back"
  - "refunds of rates"
  - "repeated messages"
  - "temporary limits"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 10], afterwards: refund}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
events:
  - {at: 17s, do: join, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.6, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.3, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.1, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.9, on_disconnect: allow}}}
heal: 48s
final: []
