name: swarm
about: "a store that was lost with slots in use, and rules without a share before the next lease came"
seed: 1699
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 40
        unit_multiplier: 15
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 400ms, late: 0.03858343498192365}
log: {commit: 5ms, jitter: 300ms, lost: 0.08920271675440411, unknown: 0.1564882148986982}
faults: {elections: 8s, loyal: 0.4195909161861838, partitions: 15s, resets: 20s, outages: 10s, lost_replies: 0.025491468059987244, kills: 10s, edits: 15s, nonsense: 0.5}
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: us, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: us, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 0.21474493258823615}
  - {region: ap, key: "user=bob", steady: 2.9198604865673863}
  - {region: eu, key: "user=ann", steady: 3.3637922332872447}
  - {region: eu, key: "user=bob", steady: 2.6101729954550983}
  - {region: us, key: "user=ann", steady: 5.205856078940137}
  - {region: us, key: "user=bob", steady: 0.7450604403200725}
