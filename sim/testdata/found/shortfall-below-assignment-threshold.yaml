name: swarm
about: "a region that did with nine tenths of its part, which was just worth no assignment"
seed: 227
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 600
        unit: second
        quota: {burst: 600, standing_share: 0.9, on_store_failure: local}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {jitter: 1.5s, loss: 0.13919675426101755, late: 0.0633007212825064}
log: {commit: 5ms, jitter: 300ms, unknown: 0.15920169814667154}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.6051269918990455, partitions: 15s, resets: 20s, outages: 10s, frozen: 0.5, lost_replies: 0.08942713026052979, nonsense: 0.5}
prefetch: true
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 348.21059483165334}
  - {region: ap, key: "user=bob", steady: 923.7908359677531}
  - {region: eu, key: "user=ann", steady: 350.40976833665695}
  - {region: eu, key: "user=bob", steady: 201.7389520978563}
