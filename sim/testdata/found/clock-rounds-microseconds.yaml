name: long
about: "46 microseconds after a request, which a clock that is read in whole ones shows as 47"
seed: 43340
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 1
        unit: second
        quota: {burst: 10, standing_share: 0.1, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 1.5s, loss: 0.06976561449918385, duplicate: 0.0330488067366206, late: 0.00783888700244786}
log: {commit: 5ms, jitter: 40ms, lost: 0.032815150394999056, unknown: 0.011850676107730352}
clocks: {drift_ppm: 4900}
faults: {elections: 20m0s, partitions: 20m0s, resets: 1h0m0s, lost_replies: 0.05322589893553467}
settle: 0s
duration: 28h0m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 0], [1h37m0s, 0], [1h37m0s, 8], [1h37m2s, 8]], every: 1h37m2s}
  - {region: ap, key: "user=bob", points: [[0s, 0], [1h37m0s, 0], [1h37m0s, 8], [1h37m2s, 8]], every: 1h37m2s}
  - {region: eu, key: "user=ann", points: [[0s, 0], [1h37m0s, 0], [1h37m0s, 8], [1h37m2s, 8]], every: 1h37m2s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 0], [1h37m0s, 0], [1h37m0s, 8], [1h37m2s, 8]], every: 1h37m2s}
