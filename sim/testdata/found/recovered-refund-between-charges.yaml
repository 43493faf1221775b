name: "random world"
about: "with a recovered copy, a batch has two charges of one key, and a refund that was made between them"
seed: 95100421
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {jitter: 80ms, duplicate: 0.021621307522402666}
log: {commit: 1ms, jitter: 40ms, lost: 0.06421472421698884}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 5s, lost_replies: 0.01872230549205962, steps: 15s, nonsense: 0.5}
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "clocks that are set"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "enforcement: per_region"
  - "imported balances"
  - "lost proposals"
  - "lost replies of stores"
  - "no faults that lose charges"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "repeated messages"
  - "resets of customers"
  - "resets of rates"
  - "resets that are removed"
  - "sliding windows"
  - "slow stores"
  - "stalls of stores with two agents"
  - "top-ups"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
heal: 48s
final: []
