name: "random world"
about: "a denied request names a smaller plan, which changes what holds leave of the balance, and other regions get no hint"
seed: 794531853
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.9, weights: {ap: 4, eu: 1}, on_disconnect: hold, burst: 40, on_cold_start: admit}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 75ms, loss: 0.005160063284889739, held: 0.29868390804771006}
log: {jitter: 300ms, lost: 0.03489720914027792, unknown: 0.097127770177102}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.763551827121944, resets: 20s, kills: 10s, limits: 3s, nonsense: 1}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that stop as planned"
  - "anchors"
  - "callers with deadlines"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "elections"
  - "failovers to lagging replicas"
  - "holds of a few seconds"
  - "killed agents"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "merged accounts"
  - "on_cold_start: admit"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "own rates"
  - "planners that talk nonsense"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "two rates in a rule"
  - "weights in a rule"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
heal: 48s
final: []
