name: "random world"
about: "the tokens of two ended sessions are still missing when denials are measured"
seed: 98100051
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 5/minute}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 20ms, duplicate: 0.09335822701973863, held: 0.9472923878191901}
log: {jitter: 1ms, unknown: 0.12127506857191739}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.9185186049145416, outages: 10s, limits: 8s, nonsense: 0.5}
features:
  - "agents that renew every second"
  - "customers at half of their limits"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "elections"
  - "lost proposals"
  - "on_store_failure: allow"
  - "overrides"
  - "planners that talk nonsense"
  - "repeated messages"
  - "sliding windows"
  - "store outages"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 100}
  - {region: ap, key: "guest=bob", steady: 0.020833333333333332}
  - {region: eu, key: "guest=bob", steady: 0.020833333333333332}
