# generated from seed 440003944 at commit devel
name: "random world"
about: "an agent had never reached the leader when its store failed, and the auditor expected its charges to be answered"
seed: 440003944
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, weights: {ap: 4, eu: 1}, burst: 20}}, {name: second, unit: second, requests_per_unit: 20}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
regions:
  - {name: ap, weight: 3, agents: 5}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.10645225162419339}
log: {commit: 5ms, jitter: 1ms}
faults: {outages: 10s, nonsense: 0.01}
prefetch: true
features:
  - "a single region"
  - "a store that flaps"
  - "agents that renew every second"
  - "failovers to complete replicas"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "planners that talk nonsense"
  - "prefetching"
  - "repeated messages"
  - "slow stores"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
  - "stores that pause"
  - "two small limits in a rule"
  - "up to twelve agents in a region"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [10s, 2], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: ap, key: "guest=bob", points: [[0s, 30], [10s, 30], [10s, 80], [10.25s, 80]], every: 10.25s}
events:
  - {at: 4.222997s, do: outage, region: ap}
  - {at: 6.555742s, do: back, region: ap}
  - {at: 6.794142s, do: outage, region: ap}
  - {at: 10.312496s, do: back, region: ap}
  - {at: 10.480036s, do: outage, region: ap}
  - {at: 13.414025s, do: back, region: ap}
  - {at: 13.650076s, do: outage, region: ap}
  - {at: 15.946436s, do: back, region: ap}
  - {at: 16.13538s, do: outage, region: ap}
  - {at: 19.264211s, do: back, region: ap}
  - {at: 19.494006s, do: outage, region: ap}
  - {at: 22.044017s, do: back, region: ap}
  - {at: 22.251844s, do: outage, region: ap}
  - {at: 25.717949s, do: back, region: ap}
  - {at: 25.874216s, do: outage, region: ap}
  - {at: 29.516291s, do: back, region: ap}
  - {at: 29.731698s, do: outage, region: ap}
  - {at: 33.151704s, do: back, region: ap}
  - {at: 33.377761s, do: outage, region: ap}
  - {at: 36.340992s, do: back, region: ap}
  - {at: 36.510991s, do: outage, region: ap}
  - {at: 40.259312s, do: back, region: ap}
  - {at: 40.439144s, do: outage, region: ap}
  - {at: 42.756303s, do: back, region: ap}
