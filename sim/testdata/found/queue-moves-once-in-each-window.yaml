name: "random world"
about: "under a slow sliding window, a region gets slots only for the first call of its queue, and another keeps all others"
seed: 871002740
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log, standing_share: 0}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 2ms, loss: 0.08677276738915513, late: 0.014712593358139708, held: 0.4692030036839381}
log: {commit: 5ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {elections: 20m0s, lost_replies: 0.02534239885554637, edits: 20m0s}
features:
  - "changes of enforcement"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "failovers to complete replicas"
  - "hours instead of a minute"
  - "idle regions"
  - "late messages"
  - "lost messages"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "rates that are removed and come back"
  - "resets of rates"
  - "resets that are removed"
  - "sliding windows"
  - "steady demand after the healing"
  - "waiting callers"
settle: 5s
duration: 3h59m55s
load:
  - {region: ap, key: "client=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log, enforcement: per_region}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 10, quota: {algorithm: sliding_window_log, enforcement: strict, standing_share: 0.3}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 50, quota: {algorithm: sliding_window_log, enforcement: strict, standing_share: 0.6}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log, enforcement: per_region}}}
heal: 59m55s
final:
  - {region: ap, key: "client=ann", steady: 0.008989929756707295}
  - {region: ap, key: "client=bob", steady: 0.012554036313861908}
