name: "random world"
about: "the eleven agents of an overloaded region seldom had advice, and their remote charges took the fair shares of others"
seed: 360002388
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 11}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 2, agents: 1}
  - {name: af, weight: 1, agents: 1}
  - {name: au, weight: 2, agents: 1}
  - {name: br, weight: 1, agents: 1}
  - {name: ca, weight: 2, agents: 1}
  - {name: de, weight: 2, agents: 1}
  - {name: fr, weight: 2, agents: 1}
  - {name: id, weight: 3, agents: 1}
  - {name: in, weight: 3, agents: 1}
  - {name: jp, weight: 3, agents: 1}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 1}
features:
  - "agents that renew every second"
  - "an outage of minutes"
  - "idle regions"
  - "many regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "slow stores"
  - "steady demand after the healing"
  - "store outages"
  - "up to twelve agents in a region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 4m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: af, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: au, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: au, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: br, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: br, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: de, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: de, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: id, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: jp, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
events:
  - {at: 18.308711s, do: outage, region: ap}
  - {at: 2m18.308711s, do: back, region: ap}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 13.203891790183167}
  - {region: ap, key: "client=bob", steady: 15.692798443801262}
  - {region: af, key: "client=ann", steady: 25.78697667975497}
  - {region: af, key: "client=bob", steady: 5.122011774311317}
  - {region: au, key: "client=bob", steady: 5.186355219747245}
  - {region: ca, key: "client=bob", steady: 17.549933883566524}
  - {region: de, key: "client=ann", steady: 31.603956677301763}
  - {region: fr, key: "client=bob", steady: 29.80686180120277}
  - {region: id, key: "client=ann", steady: 3.874871418861341}
  - {region: id, key: "client=bob", steady: 35.705929879536285}
  - {region: jp, key: "client=bob", steady: 24.35846488080646}
