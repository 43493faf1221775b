name: "random world"
about: "a new limit is exceeded after two edits while Redis is down, which the checker does not excuse"
seed: 78103302
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.3, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 2ms}
log: {jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.15408643524184584, outages: 10s, kills: 10s, edits: 5s}
features:
  - "agents that renew every second"
  - "changes of algorithm"
  - "drifting clocks"
  - "edits of rules and weights"
  - "killed agents"
  - "on_store_failure: local"
  - "rates that are removed and come back"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.8, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.4, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.5}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 36.93545684346183}
  - {region: ap, key: "client=bob", steady: 29.911518426976244}
  - {region: eu, key: "client=ann", steady: 38.945798409434154}
  - {region: eu, key: "client=bob", steady: 28.579132617198823}
  - {region: us, key: "client=ann", steady: 0.5292702508048253}
  - {region: us, key: "client=bob", steady: 22.370656800938864}
