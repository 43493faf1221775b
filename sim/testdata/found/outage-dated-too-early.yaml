name: "random world"
about: "a simulated agent dated an outage to the start of its call, and refilled its fallback bucket for too long"
seed: 77302868
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.19470625527258312}
log: {jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.737537121365437, partitions: 15s, outages: 10s, frozen: 0.5, lost_replies: 0.08077634618844387, edits: 15s}
features:
  - "a region that joins"
  - "agents that renew every second"
  - "drifting clocks"
  - "edits of rules and weights"
  - "enforcement: local_first"
  - "frozen clocks"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: local"
  - "partitions"
  - "raised rates"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "slow stores"
  - "store outages"
wake_after: 35s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
events:
  - {at: 9s, do: join, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 400}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 80}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
