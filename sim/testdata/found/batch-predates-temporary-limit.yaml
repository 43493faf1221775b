name: budgets
about: "a key without an account got a low temporary limit, and a batch that was planned before kept the default"
seed: 6924
rules: |
  domain: api
  descriptors:
    - key: address
      rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}
    - key: user
      rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: local}}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {jitter: 80ms, held: 0.581682312385044}
log: {commit: 5ms, jitter: 1ms, unknown: 0.037980364122940924}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.8595473392636244, partitions: 5s, resets: 20s, steps: 15s, limits: 3s}
explore: true
deadline: 20ms
settle: 4s
duration: 41s
load: []
heal: 40s
final: []
