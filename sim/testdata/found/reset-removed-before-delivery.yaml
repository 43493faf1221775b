name: "random world"
about: "a reset is removed before any region has got it"
seed: 78100277
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.3, weights: {ap: 4, eu: 1}, cold_start_wait: 2s}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {jitter: 80ms, late: 0.07853052291855134}
log: {commit: 1ms, jitter: 40ms}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, lost_replies: 0.04580644674328212, edits: 15s, limits: 8s, nonsense: 1}
prefetch: true
features:
  - "cold_start_wait"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "fixed windows"
  - "late messages"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "prefetching"
  - "raised rates"
  - "resets of rates"
  - "resets that are removed"
  - "steady demand after the healing"
  - "temporary limits"
  - "waiting callers"
  - "weights in a rule"
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.6, weights: {ap: 4, eu: 1}, cold_start_wait: 2s}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, standing_share: 0.5, weights: {ap: 4, eu: 1}, cold_start_wait: 2s}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, standing_share: 0, weights: {ap: 4, eu: 1}, cold_start_wait: 2s}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: fixed_window, standing_share: 0.3, weights: {ap: 4, eu: 1}, cold_start_wait: 2s}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.08888620145822791}
  - {region: ap, key: "client=bob", steady: 0.14874868010559172}
  - {region: eu, key: "client=ann", steady: 0.16307779656122023}
  - {region: eu, key: "client=bob", steady: 0.07918151604882101}
