# generated from seed 868001517
name: "random world"
about: "a recovered store counts old approvals as new, and a client at half of a sliding window is denied"
seed: 868001517
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 2ms}
log: {jitter: 40ms}
faults: {outages: 10s, nonsense: 0.5}
features:
  - "a store that flaps"
  - "customers who move"
  - "idle regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "sliding windows"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "waiting callers"
settle: 0s
duration: 18s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
events:
  - {at: 4.466891s, do: outage, region: ap}
  - {at: 7.551295s, do: back, region: ap}
  - {at: 7.78685s, do: outage, region: ap}
  - {at: 10.09768s, do: back, region: ap}
  - {at: 10.256266s, do: outage, region: ap}
  - {at: 13.38166s, do: back, region: ap}
  - {at: 13.627203s, do: outage, region: ap}
  - {at: 17.329414s, do: back, region: ap}
