name: "random world"
about: "a rate came back in two edits while a store was down"
seed: 85204463
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 400ms, duplicate: 0.04391556944974725, late: 0.02705829349033069}
log: {commit: 5ms, jitter: 1ms, lost: 0.09018945241906254, unknown: 0.10943988615917927}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, resets: 10s, outages: 10s, edits: 5s, limits: 3s, nonsense: 0.5}
prefetch: true
features:
  - "drifting clocks"
  - "edits of rules and weights"
  - "idle regions"
  - "late messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "rates that are removed and come back"
  - "refunds of rates"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "slow stores"
  - "store outages"
  - "stores that lose data"
  - "stores that pause"
  - "temporary limits"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 10], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 10], afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.7, burst: 200}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 100, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, burst: 100}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.3, burst: 20}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 100, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.1, burst: 100}}}
