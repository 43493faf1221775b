name: "random world"
about: "an agent that is partitioned for an hour carries the cluster's time on a clock that runs slow"
seed: 916750320
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: token_bucket, on_store_failure: local_full, burst: 10}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {jitter: 80ms, loss: 0.0849250366938088, duplicate: 0.05187606605075597}
log: {commit: 1ms, unknown: 0.04979117514790967}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.5153713521578045, partitions: 20m0s, kills: 1h0m0s, steps: 1h0m0s, limits: 11m15s}
prefetch: true
features:
  - "a region that joins"
  - "clocks that are set"
  - "drifting clocks"
  - "hours instead of a minute"
  - "killed agents"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: local_full"
  - "partitions"
  - "prefetching"
  - "repeated messages"
  - "restores of a backup"
  - "steady demand after the healing"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 3h30m0s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m2s, 8]], every: 17m2s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m2s, 8]], every: 17m2s}
  - {region: eu, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m2s, 8]], every: 17m2s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m2s, 8]], every: 17m2s, cost: [1, 3]}
events:
  - {at: 12s, do: join, region: eu}
  - {at: 1h20m34.394335s, do: cut, region: ap}
  - {at: 1h44m31.156251s, do: mend, region: ap}
  - {at: 1h40m29.592754s, do: cut, region: eu}
  - {at: 2h34m41.868099s, do: mend, region: eu}
  - {at: 35m37.085238s, do: outage, region: ap}
  - {at: 45m0.61625s, do: back, region: ap}
heal: 3h0m0s
final:
  - {region: ap, key: "client=ann", steady: 0.21122616332296548}
  - {region: ap, key: "client=bob", steady: 0.004971532831363123}
  - {region: eu, key: "client=ann", steady: 0.048448640906576586}
  - {region: eu, key: "client=bob", steady: 0.09642792525434815}
