# generated from seed 440014335 at commit devel
name: "random world"
about: "in a world with a shortened sleep, the pool stopped paying before the store's own time to wake"
seed: 440014335
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, burst: 2}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 3, agents: 2}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.034635976963604646}
features:
  - "a store that flaps"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 0s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.05], [10s, 0.05], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0.25], [10s, 0.25], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: sa, key: "client=ann", points: [[0s, 0.05], [10s, 0.05], [10s, 8], [10.25s, 8]], every: 10.25s}
  - {region: sa, key: "client=bob", points: [[0s, 0.75], [10s, 0.75], [10s, 8], [10.25s, 8]], every: 10.25s, cost: [1, 3]}
events:
  - {at: 5.171665s, do: outage, region: ap}
  - {at: 13.577183s, do: back, region: ap}
  - {at: 13.812271s, do: outage, region: ap}
  - {at: 22.893907s, do: back, region: ap}
  - {at: 23.108745s, do: outage, region: ap}
  - {at: 29.502772s, do: back, region: ap}
  - {at: 29.727373s, do: outage, region: ap}
  - {at: 37.140598s, do: back, region: ap}
