name: swarm
about: "a region that waits for its rules, after a minute in which it reached nobody"
seed: 44450
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 20
        unit: second
        quota: {burst: 40, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 1.5s, loss: 0.24865015773552548, late: 0.004064711773683061}
log: {commit: 5ms, jitter: 300ms}
faults: {partitions: 15s, outages: 10s, frozen: 0.5, lost_replies: 0.04212260405684951, edits: 15s}
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: sa, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: sa, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 10
          unit: second
          quota: {burst: 20, standing_share: 0.1, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {burst: 40, standing_share: 0.7, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 10
          unit: second
          quota: {burst: 20, standing_share: 0.4, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 24.806436786539084}
  - {region: ap, key: "user=bob", steady: 10.792330473936062}
  - {region: eu, key: "user=ann", steady: 18.386115483986995}
  - {region: eu, key: "user=bob", steady: 15.685513740872485}
  - {region: us, key: "user=ann", steady: 38.56121277734571}
  - {region: us, key: "user=bob", steady: 20.62931398384329}
  - {region: sa, key: "user=ann", steady: 34.960602182284944}
  - {region: sa, key: "user=bob", steady: 36.26283963524453}
