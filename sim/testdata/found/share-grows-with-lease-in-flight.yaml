name: swarm
about: "a standing share of a sliding window that grew while a lease was on its way"
seed: 43399
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 40
        unit_multiplier: 1
        unit: second
        quota: {algorithm: sliding_window_log, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 1.5s, loss: 0.12808158372224746}
log: {commit: 1ms, jitter: 300ms, lost: 0.1644684333206776}
faults: {elections: 3s, loyal: 0.9537610204339776, resets: 20s, outages: 10s, frozen: 0.5, edits: 5s, limits: 8s, nonsense: 1}
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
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
          quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 40
          unit_multiplier: 1
          unit: second
          quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 78.00584581690526}
  - {region: ap, key: "user=bob", steady: 0.2737537765029341}
  - {region: eu, key: "user=ann", steady: 51.64116568350203}
  - {region: eu, key: "user=bob", steady: 58.732149183916896}
