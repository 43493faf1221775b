name: "random world"
about: "an agent had a larger part only for a request that its store had taken too"
seed: 8715
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, loss: 0.019939932466688626, duplicate: 0.16655852411819302, late: 0.0005415329700307114, held: 0.5595499274274517}
log: {jitter: 1ms, lost: 0.09143712047047595, unknown: 0.19057784072568038}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.3510974184849508, partitions: 15s, outages: 10s, lost_replies: 0.03605505677605406, kills: 10s, edits: 15s, nonsense: 0.5}
features:
  - "callers with deadlines"
  - "changes of enforcement"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "enforcement: per_region"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "overrides"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "raised rates"
  - "rates that are removed and come back"
  - "repeated messages"
  - "sliding windows"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "two rates in a rule"
  - "waiting callers"
wake_after: 22s
deadline: 200ms
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 15, requests_per_unit: 80, quota: {algorithm: sliding_window_log, enforcement: per_region}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: first, unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: first, unit: second, unit_multiplier: 15, requests_per_unit: 400, quota: {algorithm: sliding_window_log, enforcement: per_region}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
heal: 48s
final: []
