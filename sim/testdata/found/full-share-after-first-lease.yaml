name: swarm
about: "a share that began with all its tokens, which the region's first lease had given away"
seed: 450856
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 1
        unit: second
        quota: {burst: 40, standing_share: 0.3, on_store_failure: local}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 1.5s, duplicate: 0.22373208938875147, late: 0.07496794766635709, held: 0.2995394747717781}
log: {jitter: 40ms, unknown: 0.19212676339643373}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.7182938852417603, outages: 10s, edits: 5s, nonsense: 1}
settle: 0s
duration: 1m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 1
          unit: second
          quota: {burst: 40, standing_share: 0.7, on_store_failure: local}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 1
          unit: second
          quota: {burst: 40, standing_share: 0, on_store_failure: local}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 1
          unit: second
          quota: {burst: 40, standing_share: 0.1, on_store_failure: local}
