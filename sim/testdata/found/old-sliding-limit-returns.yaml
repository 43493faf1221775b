name: swarm
about: "a region that had used its part of an old sliding window, an account opened meanwhile, and the old limit again"
seed: 58462
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 40
        unit_multiplier: 15
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 400ms, late: 0.04758762109990662}
log: {commit: 5ms, jitter: 300ms, lost: 0.0033134733044140278, unknown: 0.06205872782924127}
faults: {elections: 30s, partitions: 15s, lost_replies: 0.029581197366487, edits: 5s, nonsense: 1}
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: refund}
  - {region: ap, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: settle}
  - {region: us, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: refund}
  - {region: us, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: settle}
  - {region: sa, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: refund}
  - {region: sa, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: settle}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 4
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 4
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 15
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 1.7888757374157696, afterwards: refund}
  - {region: ap, key: "user=bob", steady: 3.64891111568333, afterwards: settle}
  - {region: eu, key: "user=ann", steady: 5.2057857261949, afterwards: refund}
  - {region: eu, key: "user=bob", steady: 2.0410245381019685, afterwards: settle}
  - {region: us, key: "user=ann", steady: 1.009054389567541, afterwards: refund}
  - {region: us, key: "user=bob", steady: 0.6663367370227622, afterwards: settle}
  - {region: sa, key: "user=ann", steady: 3.534191367843818, afterwards: refund}
  - {region: sa, key: "user=bob", steady: 2.075720950191437, afterwards: settle}
