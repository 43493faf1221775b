name: swarm
about: "a small region that was short of what three others had a little too much"
seed: 303390
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 60
        unit: second
        quota: {burst: 60, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 400ms, held: 0.8014586608868828}
log: {commit: 1ms, jitter: 40ms, lost: 0.10145299446058482, unknown: 0.19975289560822926}
clocks: {drift_ppm: 4900}
faults: {resets: 20s, outages: 10s, frozen: 0.5, edits: 15s, limits: 8s}
prefetch: true
wake_after: 35s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s}
  - {region: ap, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s, cost: [1, 2]}
  - {region: eu, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s, cost: [1, 2]}
  - {region: us, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s, cost: [1, 2]}
  - {region: us, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s}
  - {region: sa, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s}
  - {region: sa, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 300], [15.5s, 300]], every: 15.5s, cost: [1, 2]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 60
          unit: second
          quota: {burst: 60, standing_share: 0.8, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 60
          unit: second
          quota: {burst: 60, standing_share: 0.2, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 60
          unit: second
          quota: {burst: 60, standing_share: 0.5, on_store_failure: deny}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 23.65542743989982}
  - {region: ap, key: "user=bob", steady: 71.47881979483431}
  - {region: eu, key: "user=ann", steady: 43.00448361243126}
  - {region: eu, key: "user=bob", steady: 62.18349023435989}
  - {region: us, key: "user=ann", steady: 76.03853788417315}
  - {region: us, key: "user=bob", steady: 36.70284619992526}
  - {region: sa, key: "user=ann", steady: 109.24195916256603}
  - {region: sa, key: "user=bob", steady: 11.690904785708959}
