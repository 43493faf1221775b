name: "random world"
about: "the planner was told of a round that it had not proposed, took its age for a commit's latency, and asked no pool"
seed: 400001030
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 7}
network: {delay: 20ms, duplicate: 0.1170887593959472}
faults: {outages: 10s, lost_replies: 0.05343102874248495, nonsense: 1}
features:
  - "a single region"
  - "agents that renew every second"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "repeated messages"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 3.743007365069194}
  - {region: ap, key: "client=bob", steady: 1.7345485027903917}
