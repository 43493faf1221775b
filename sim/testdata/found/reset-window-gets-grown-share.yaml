name: "random world"
about: "after a reset, the old name of a fixed window got tokens by which its share had grown"
seed: 3000809
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 2ms}
log: {commit: 5ms, jitter: 300ms, lost: 0.07376253917448779, unknown: 0.02150779107854102}
clocks: {drift_ppm: 4900}
faults: {lost_replies: 0.014724034861398195, steps: 15s, edits: 15s, limits: 8s, nonsense: 1}
prefetch: true
features:
  - "changes of enforcement"
  - "clocks that are set"
  - "drifting clocks"
  - "edits of rules and weights"
  - "fixed windows"
  - "idle regions"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "prefetching"
  - "resets of rates"
  - "slow stores"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, enforcement: per_region}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, enforcement: per_region}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, enforcement: per_region}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window, enforcement: per_region}}}
