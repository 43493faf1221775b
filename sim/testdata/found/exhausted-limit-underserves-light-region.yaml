name: "random world"
about: "under a small exhausted limit, a region that asks for less than its standing share gets three quarters"
seed: 76300640
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, weights: {ap: 1, eu: 5}, burst: 10}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, held: 0.20650171427717423}
log: {commit: 5ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {partitions: 20m0s, resets: 1h0m0s, outages: 30m0s, steps: 1h0m0s, edits: 20m0s}
prefetch: true
features:
  - "agents that stop as planned"
  - "callers with deadlines"
  - "changes of enforcement"
  - "clocks that are set"
  - "drifting clocks"
  - "edits of rules and weights"
  - "hours instead of a minute"
  - "idle regions"
  - "on_store_failure: deny"
  - "own rates"
  - "partitions"
  - "prefetching"
  - "resets of rates"
  - "resets that are removed"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "weights in a rule"
deadline: 200ms
settle: 0s
duration: 17h30m0s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.001], [7m0s, 0.001], [7m0s, 8], [7m10s, 8]], every: 7m10s}
  - {region: ap, key: "client=bob", points: [[0s, 0.001], [7m0s, 0.001], [7m0s, 8], [7m10s, 8]], every: 7m10s}
  - {region: eu, key: "client=ann", points: [[0s, 0.001], [7m0s, 0.001], [7m0s, 8], [7m10s, 8]], every: 7m10s}
  - {region: eu, key: "client=bob", points: [[0s, 0.001], [7m0s, 0.001], [7m0s, 8], [7m10s, 8]], every: 7m10s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0.001], [7m0s, 0.001], [7m0s, 8], [7m10s, 8]], every: 7m10s, cost: [1, 3]}
events:
  - {at: 34m32.871112s, do: outage, region: us}
  - {at: 35m42.375823s, do: back, region: us}
  - {at: 7h17m0.972264s, do: outage, region: ap}
  - {at: 8h41m12.965079s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: deny, burst: 10}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: deny, standing_share: 0.1, weights: {ap: 1, eu: 5}, burst: 10}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: deny, burst: 10}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: token_bucket, enforcement: strict, on_store_failure: deny, standing_share: 0.5, weights: {ap: 1, eu: 5}, burst: 10}}}
heal: 17h0m0s
final:
  - {region: ap, key: "client=ann", steady: 0.06924693522172194}
  - {region: ap, key: "client=bob", steady: 0.15632721315701364}
  - {region: eu, key: "client=ann", steady: 0.202012281068947}
  - {region: eu, key: "client=bob", steady: 0.21444075088008605}
  - {region: us, key: "client=bob", steady: 0.2962064840914484}
