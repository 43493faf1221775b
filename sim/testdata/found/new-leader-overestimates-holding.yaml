name: swarm
about: "a region that admitted by less than the ledger kept for it, as only the leader before had known"
seed: 4663
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 200
        unit_multiplier: 4
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 2ms, duplicate: 0.23301816516755836, late: 0.04261087487946354}
log: {jitter: 1ms}
faults: {partitions: 5s, lost_replies: 0.0924515546810728, kills: 10s, edits: 15s, nonsense: 0.5}
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: us, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: us, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: sa, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: sa, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 200
          unit_multiplier: 4
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 200
          unit_multiplier: 4
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 100
          unit_multiplier: 4
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 77.54410646995117}
  - {region: ap, key: "user=bob", steady: 59.60384334521478}
  - {region: eu, key: "user=ann", steady: 82.53987072507917}
  - {region: eu, key: "user=bob", steady: 6.721552764659244}
  - {region: us, key: "user=ann", steady: 90.96442343340281}
  - {region: us, key: "user=bob", steady: 25.174010018919734}
  - {region: sa, key: "user=ann", steady: 48.82037248263501}
  - {region: sa, key: "user=bob", steady: 22.285543760452864}
