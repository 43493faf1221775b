name: "random world"
about: "after an outage, the store of a per_region limit handed out what another agent had admitted from memory"
seed: 3088
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 600}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {jitter: 80ms, late: 0.00902391449719292}
log: {commit: 5ms, jitter: 40ms, lost: 0.140541630400267}
faults: {resets: 20s, outages: 10s, frozen: 0.5, edits: 15s}
prefetch: true
features:
  - "edits of rules and weights"
  - "enforcement: per_region"
  - "frozen clocks"
  - "late messages"
  - "lost proposals"
  - "on_store_failure: local"
  - "prefetching"
  - "resets of rates"
  - "resets that are removed"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "two agents in each region"
  - "waiting callers"
  - "weights in a rule"
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 600}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 600}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 600}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 600}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 194.32860684547663}
  - {region: ap, key: "client=bob", steady: 900.9140971680484}
  - {region: eu, key: "client=ann", steady: 921.9080382429747}
  - {region: eu, key: "client=bob", steady: 357.3595475549594}
