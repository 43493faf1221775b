name: "random world"
about: "a client repaid two hits on credit minutes later, and the checker did not count them as a debt"
seed: 354002321
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 5/minute}
regions:
  - {name: ap, weight: 1, agents: 4}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 80ms}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.05335518060277822, nonsense: 0.5}
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "an outage of minutes"
  - "customers at half of their limits"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "planners that talk nonsense"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 0s
duration: 4m48s
served_from: 3m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
events:
  - {at: 6.025692s, do: outage, region: ap}
  - {at: 8.671278s, do: back, region: ap}
  - {at: 11.685439s, do: outage, region: ap}
  - {at: 15.21531s, do: back, region: ap}
  - {at: 18.767226s, do: outage, region: ap}
  - {at: 21.294731s, do: back, region: ap}
  - {at: 24.931011s, do: outage, region: ap}
  - {at: 28.267088s, do: back, region: ap}
  - {at: 30.879065s, do: outage, region: ap}
  - {at: 33.676201s, do: back, region: ap}
  - {at: 36.426214s, do: outage, region: ap}
  - {at: 39.443763s, do: back, region: ap}
  - {at: 18.795626s, do: outage, region: ap}
  - {at: 2m18.795626s, do: back, region: ap}
heal: 2m48s
final:
  - {region: eu, key: "client=ann", steady: 0.16666666666666666}
  - {region: us, key: "client=ann", steady: 0.16666666666666666}
  - {region: ap, key: "client=ann", steady: 0.16666666666666666}
  - {region: sa, key: "client=bob", steady: 0.041666666666666664}
