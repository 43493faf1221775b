name: swarm
about: "a small region that was short of what the others had a little too much"
seed: 304413
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 200
        unit: second
        quota: {burst: 200, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}, override: 100/second}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 1, agents: 1}
network: {jitter: 2.5s, loss: 0.22531048236016074, held: 0.3606367362145715}
log: {commit: 5ms, jitter: 300ms}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.20698879188486052, partitions: 15s, resets: 10s, outages: 10s, lost_replies: 0.07378586306350272, kills: 10s}
prefetch: true
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s, cost: [1, 2]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: sa, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
  - {region: sa, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 300], [7s, 300]], every: 7s}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 335.42545257496204}
  - {region: ap, key: "user=bob", steady: 348.81925351274936}
  - {region: eu, key: "user=ann", steady: 167.50255263039483}
  - {region: eu, key: "user=bob", steady: 374.3004540974007}
  - {region: us, key: "user=ann", steady: 358.16554327142717}
  - {region: us, key: "user=bob", steady: 102.346588792176}
  - {region: sa, key: "user=ann", steady: 50.08334747219179}
  - {region: sa, key: "user=bob", steady: 294.92255755698477}
