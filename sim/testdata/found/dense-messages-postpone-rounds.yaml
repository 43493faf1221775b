name: swarm
about: "messages so close together that the leader, as it is simulated here, put off its rounds for ever"
seed: 33548
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 4
        unit: second
        quota: {burst: 40, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {jitter: 400ms, loss: 0.0009862042673093319, late: 0.0059184715785790655}
log: {commit: 1ms, jitter: 300ms, unknown: 0.05659299922968639}
faults: {partitions: 15s, resets: 20s, kills: 10s, edits: 15s}
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 4
          unit: second
          quota: {burst: 40, standing_share: 0.2, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 4
          unit: second
          quota: {burst: 40, standing_share: 0.7, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 2
          unit: second
          quota: {burst: 20, standing_share: 0.6, on_store_failure: deny}
heal: 1m0s
final:
  - {region: eu, key: "user=ann", steady: 7.609811382169623}
  - {region: us, key: "user=ann", steady: 4.228006878453535}
  - {region: us, key: "user=bob", steady: 2.748661132298964}
