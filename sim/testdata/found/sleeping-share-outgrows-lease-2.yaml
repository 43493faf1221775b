name: swarm
about: "a lease that covered its share until that grew, in a session whose shares had yet to wake"
seed: 60862
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 20
        unit: second
        quota: {max_debt: 60, burst: 40, standing_share: 0.3, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 2ms, loss: 0.2219805516808969, late: 0.06580436617500515, held: 0.36306393702474926}
log: {jitter: 1ms, lost: 0.022164205258667538, unknown: 0.05224179477783617}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 5s, outages: 10s, lost_replies: 0.06297077127043522, edits: 5s, limits: 8s, nonsense: 1}
wake_after: 22s
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: refund}
  - {region: ap, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: settle}
  - {region: eu, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: refund}
  - {region: eu, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: settle}
  - {region: us, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: refund}
  - {region: us, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: settle}
  - {region: sa, key: "user=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: refund}
  - {region: sa, key: "user=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 10], afterwards: settle}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {max_debt: 60, burst: 40, standing_share: 0.7, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {max_debt: 60, burst: 40, standing_share: 0.6, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 20
          unit: second
          quota: {max_debt: 60, burst: 40, standing_share: 0.5, on_store_failure: deny}
