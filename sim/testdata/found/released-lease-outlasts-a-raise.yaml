name: "random world"
about: "eu keeps the lease of a sliding window at its release, and only the answer to a repeat arrives. After a raise it still admitted by that lease, and its callers starved."
seed: 876002230
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_disconnect: hold}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 3}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.22496498374486856, late: 0.03618462628837298}
log: {commit: 1ms, jitter: 40ms, unknown: 0.15934213510502432}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, limits: 8s, nonsense: 0.5}
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "drifting clocks"
  - "elections"
  - "late messages"
  - "lost proposals"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "own rates"
  - "planners that talk nonsense"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "sliding windows"
  - "steady demand after the healing"
  - "temporary limits"
  - "temporary limits that expire"
  - "up to twelve agents in a region"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
events:
  - {at: 5.78152s, do: outage, region: ap}
  - {at: 6.042677s, do: back, region: ap}
  - {at: 9.036972s, do: outage, region: ap}
  - {at: 9.378232s, do: back, region: ap}
  - {at: 13.076932s, do: outage, region: ap}
  - {at: 13.349558s, do: back, region: ap}
  - {at: 16.639527s, do: outage, region: ap}
  - {at: 16.930039s, do: back, region: ap}
  - {at: 20.441159s, do: outage, region: ap}
  - {at: 20.751401s, do: back, region: ap}
  - {at: 23.060634s, do: outage, region: ap}
  - {at: 23.422907s, do: back, region: ap}
  - {at: 26.959256s, do: outage, region: ap}
  - {at: 27.306783s, do: back, region: ap}
  - {at: 29.584239s, do: outage, region: ap}
  - {at: 29.948776s, do: back, region: ap}
  - {at: 32.787442s, do: outage, region: ap}
  - {at: 33.137191s, do: back, region: ap}
  - {at: 35.641092s, do: outage, region: ap}
  - {at: 35.902104s, do: back, region: ap}
  - {at: 38.193322s, do: outage, region: ap}
  - {at: 38.521879s, do: back, region: ap}
  - {at: 41.362132s, do: outage, region: ap}
  - {at: 41.690616s, do: back, region: ap}
  - {at: 44.962718s, do: outage, region: ap}
  - {at: 45.228591s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 31.124360774320223}
  - {region: ap, key: "client=bob", steady: 47.93050330631662}
  - {region: eu, key: "client=ann", steady: 10.567503980664164}
  - {region: eu, key: "client=bob", steady: 54.035394194329}
