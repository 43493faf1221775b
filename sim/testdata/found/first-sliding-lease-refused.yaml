name: swarm
about: "an account of a sliding window whose first lease was refused, so that nobody got one"
seed: 10019
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 40
        unit_multiplier: 1
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 2.5s, loss: 0.2228456220448656, duplicate: 0.20994284546727976, held: 0.8909128574356336}
log: {commit: 5ms, jitter: 40ms, lost: 0.14541035045603307, unknown: 0.08975688652285099}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.39902070714698135, partitions: 5s, outages: 10s, frozen: 0.5, edits: 15s}
wake_after: 35s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: us, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: us, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit_multiplier: 1
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.7, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit_multiplier: 1
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 1
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 79.33821735665813}
  - {region: ap, key: "user=bob", steady: 15.080016978299202}
  - {region: eu, key: "user=ann", steady: 46.05180595007515}
  - {region: eu, key: "user=bob", steady: 48.90037872735907}
  - {region: us, key: "user=ann", steady: 30.042384971144003}
  - {region: us, key: "user=bob", steady: 38.70603443434525}
