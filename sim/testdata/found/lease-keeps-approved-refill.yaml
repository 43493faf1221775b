# generated from seed 440009236 at commit devel
name: "random world"
about: "through many flaps, a lease collected the refill that the leader had approved"
seed: 440009236
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
network: {jitter: 80ms, duplicate: 0.15709907228444014}
log: {jitter: 1ms}
faults: {outages: 10s}
features:
  - "a single region"
  - "a store that flaps"
  - "callers with deadlines"
  - "on_store_failure by default"
  - "only stores fail"
  - "repeated messages"
  - "slow stores"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
deadline: 20ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
events:
  - {at: 5.30257s, do: outage, region: ap}
  - {at: 8.832939s, do: back, region: ap}
  - {at: 10.273586s, do: outage, region: ap}
  - {at: 13.096403s, do: back, region: ap}
  - {at: 15.074933s, do: outage, region: ap}
  - {at: 17.409813s, do: back, region: ap}
  - {at: 19.288887s, do: outage, region: ap}
  - {at: 22.858061s, do: back, region: ap}
  - {at: 24.279604s, do: outage, region: ap}
  - {at: 26.604677s, do: back, region: ap}
  - {at: 27.857s, do: outage, region: ap}
  - {at: 31.056925s, do: back, region: ap}
  - {at: 32.810922s, do: outage, region: ap}
  - {at: 35.778946s, do: back, region: ap}
  - {at: 37.479503s, do: outage, region: ap}
  - {at: 40.468093s, do: back, region: ap}
  - {at: 41.754478s, do: outage, region: ap}
  - {at: 45.002914s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.9159110419435548}
  - {region: ap, key: "client=bob", steady: 1.1150833671915656}
