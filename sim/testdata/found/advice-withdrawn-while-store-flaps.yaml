name: "random world"
about: "a flapping store returned slots of a sliding window, so the leader withdrew its advice, and the region of a client who had moved made no charge in the next outage"
seed: 683410486
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: sliding_window_log}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 10}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 80ms}
faults: {outages: 10s, nonsense: 1}
prefetch: true
features:
  - "a store that flaps"
  - "an outage of minutes"
  - "customers who move"
  - "customers who share a limit"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "prefetching"
  - "sliding windows"
  - "slow stores"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 4m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
events:
  - {at: 4.972097s, do: outage, region: ap}
  - {at: 5.831122s, do: back, region: ap}
  - {at: 7.315544s, do: outage, region: ap}
  - {at: 8.207414s, do: back, region: ap}
  - {at: 10.097942s, do: outage, region: ap}
  - {at: 11.164463s, do: back, region: ap}
  - {at: 12.467573s, do: outage, region: ap}
  - {at: 13.234s, do: back, region: ap}
  - {at: 15.110722s, do: outage, region: ap}
  - {at: 16.303456s, do: back, region: ap}
  - {at: 17.774317s, do: outage, region: ap}
  - {at: 18.570791s, do: back, region: ap}
  - {at: 19.837676s, do: outage, region: ap}
  - {at: 21.031735s, do: back, region: ap}
  - {at: 22.383722s, do: outage, region: ap}
  - {at: 23.552897s, do: back, region: ap}
  - {at: 25.32034s, do: outage, region: ap}
  - {at: 26.210201s, do: back, region: ap}
  - {at: 27.654242s, do: outage, region: ap}
  - {at: 28.604596s, do: back, region: ap}
  - {at: 30.17514s, do: outage, region: ap}
  - {at: 31.058034s, do: back, region: ap}
  - {at: 32.800387s, do: outage, region: ap}
  - {at: 34.010661s, do: back, region: ap}
  - {at: 35.883758s, do: outage, region: ap}
  - {at: 37.044285s, do: back, region: ap}
  - {at: 38.958591s, do: outage, region: ap}
  - {at: 39.851783s, do: back, region: ap}
  - {at: 41.81706s, do: outage, region: ap}
  - {at: 42.982764s, do: back, region: ap}
  - {at: 44.504728s, do: outage, region: ap}
  - {at: 45.577274s, do: back, region: ap}
  - {at: 11.2599s, do: outage, region: ap}
  - {at: 2m11.2599s, do: back, region: ap}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 37.94686362608528}
  - {region: ap, key: "client=bob", steady: 54.87041925193731}
  - {region: eu, key: "client=ann", steady: 95.15738710539446}
  - {region: eu, key: "client=bob", steady: 1.4040907842582495}
  - {region: us, key: "client=ann", steady: 74.5024373376481}
  - {region: us, key: "client=bob", steady: 36.57677062930359}
  - {region: sa, key: "client=ann", steady: 78.52690442994442}
  - {region: sa, key: "client=bob", steady: 62.882365679315186}
