name: swarm
about: "a region that waits for its rules, and others with a little too much each"
seed: 16826
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 20
        unit: second
        quota: {on_cold_start: admit, burst: 40, standing_share: 0.9, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {jitter: 2.5s, loss: 0.21676217071030401, held: 0.8147965190717918}
log: {commit: 5ms, jitter: 40ms, unknown: 0.056706882615452425}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 15s, resets: 10s, outages: 10s, lost_replies: 0.0016125307154754133, edits: 15s, limits: 3s, nonsense: 0.5}
wake_after: 35s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ap, key: "user=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {on_cold_start: admit, burst: 40, standing_share: 0.1, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {on_cold_start: admit, burst: 40, standing_share: 0.1, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {on_cold_start: admit, burst: 40, standing_share: 0.6, on_store_failure: deny}
heal: 1m0s
final:
  - {region: eu, key: "user=ann", steady: 7.708155848033229}
  - {region: eu, key: "user=bob", steady: 35.811284709152076}
  - {region: us, key: "user=bob", steady: 30.242575942564507}
  - {region: sa, key: "user=bob", steady: 15.357308492441785}
