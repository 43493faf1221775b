name: "region joins during a rollout"
about: "a region joins while an earlier change waits for the slots of a sliding window, and Rollout counted it against that change"
seed: 331000113
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 20ms}
log: {commit: 5ms}
clocks: {drift_ppm: 4900}
prefetch: true
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "anchors"
  - "callers who send in a row"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "erasures"
  - "imported balances"
  - "merged accounts"
  - "no faults"
  - "on_store_failure by default"
  - "prefetching"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "routine edits beside bystanders"
  - "settlement marks that can be lost"
  - "sliding windows"
  - "top-ups that are taken back"
  - "two rates in a rule"
wake_after: 22s
settle: 10s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.18181818181818182], [1s, 0.18181818181818182], [1s, 4.545454545454546], [1.5s, 4.545454545454546]], every: 1.5s, cost: [1, 15], in_a_row: 11, pause: 6.4ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.18181818181818182], [1s, 0.18181818181818182], [1s, 4.545454545454546], [1.5s, 4.545454545454546]], every: 1.5s, cost: [1, 3], in_a_row: 11, pause: 800µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.2], [1s, 0.2], [1s, 5], [1.5s, 5]], every: 1.5s, cost: [1, 15], in_a_row: 10, pause: 6.4ms}
  - {region: eu, key: "client=bob", points: [[0s, 1], [1s, 1], [1s, 25], [1.5s, 25]], every: 1.5s, cost: [1, 15], in_a_row: 2, pause: 100µs}
  - {region: us, key: "client=ann", points: [[0s, 0.6666666666666666], [1s, 0.6666666666666666], [1s, 16.666666666666668], [1.5s, 16.666666666666668]], every: 1.5s, in_a_row: 3, pause: 1.6ms}
  - {region: us, key: "client=bob", points: [[0s, 0.4], [1s, 0.4], [1s, 10], [1.5s, 10]], every: 1.5s, cost: [1, 3], in_a_row: 5, pause: 100µs}
  - {region: sa, key: "client=ann", points: [[0s, 0.5], [1s, 0.5], [1s, 12.5], [1.5s, 12.5]], every: 1.5s, in_a_row: 4, pause: 800µs}
  - {region: sa, key: "client=bob", points: [[0s, 0.16666666666666666], [1s, 0.16666666666666666], [1s, 4.166666666666667], [1.5s, 4.166666666666667]], every: 1.5s, cost: [1, 3], in_a_row: 12, pause: 1.6ms}
events:
  - {at: 13s, do: join, region: sa}
heal: 48s
final: []
