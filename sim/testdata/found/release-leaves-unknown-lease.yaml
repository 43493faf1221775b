name: swarm
about: "a release that had to leave a lease of which the ledger knew nothing, and a share that shrank then"
seed: 14144
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 200
        unit_multiplier: 15
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 2, agents: 2}
network: {jitter: 2ms, loss: 0.21764134927159712, duplicate: 0.06629560716443562, late: 0.04727519445563219}
log: {commit: 5ms, jitter: 40ms, lost: 0.1915701202669623, unknown: 0.024687541511163903}
faults: {elections: 30s, loyal: 0.19555273467977197, partitions: 5s, lost_replies: 0.024545420430740685, edits: 5s, nonsense: 1}
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: us, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: us, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: sa, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 200
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 100
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 26.48343928748535, afterwards: refund}
  - {region: ap, key: "user=bob", steady: 25.895400794831588, afterwards: refund}
  - {region: eu, key: "user=ann", steady: 8.464405532811961, afterwards: refund}
  - {region: eu, key: "user=bob", steady: 18.069813782874565, afterwards: refund}
  - {region: us, key: "user=ann", steady: 26.291936000244558, afterwards: refund}
  - {region: us, key: "user=bob", steady: 7.936737246302611, afterwards: refund}
  - {region: sa, key: "user=ann", steady: 0.07835673059696606, afterwards: refund}
  - {region: sa, key: "user=bob", steady: 12.140607896935503, afterwards: refund}
