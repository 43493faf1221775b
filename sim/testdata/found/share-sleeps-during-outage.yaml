name: swarm
about: "a limit was raised while Redis was away, so a share began to sleep, and the agent did not know it"
seed: 20665
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 20
        unit: second
        quota: {burst: 40, standing_share: 0.9, on_store_failure: local}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, loss: 0.23838233805869985, duplicate: 0.035388637346201235, held: 0.0774829267967706}
log: {commit: 5ms, jitter: 300ms}
faults: {partitions: 15s, resets: 20s, outages: 10s, limits: 3s, nonsense: 1}
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 20.43430415413493}
  - {region: ap, key: "user=bob", steady: 8.21528027420555}
  - {region: eu, key: "user=ann", steady: 13.008161768624644}
  - {region: eu, key: "user=bob", steady: 22.942972724604527}
  - {region: us, key: "user=ann", steady: 21.095038612746215}
  - {region: us, key: "user=bob", steady: 13.262054172947373}
