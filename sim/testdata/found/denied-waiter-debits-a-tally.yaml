# generated from seed 733001429 at commit bc368ec4
name: "random world"
about: "requests that waited and were denied by another limit were reported as admitted, and put a tally into debt"
seed: 733001429
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0, burst: 40}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 6}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 20ms, jitter: 2ms}
log: {commit: 5ms, jitter: 1ms}
faults: {outages: 10s, lost_replies: 0.00893858927198674, nonsense: 0.5}
features:
  - "a store that flaps"
  - "an outage of minutes"
  - "customers who move"
  - "customers who share a limit"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
  - "stores that pause"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
  - "waiting callers"
settle: 5s
duration: 4m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
events:
  - {at: 4.535527s, do: outage, region: ap}
  - {at: 5.627675s, do: back, region: ap}
  - {at: 6.415876s, do: outage, region: ap}
  - {at: 7.192713s, do: back, region: ap}
  - {at: 7.979109s, do: outage, region: ap}
  - {at: 9.145358s, do: back, region: ap}
  - {at: 10.098987s, do: outage, region: ap}
  - {at: 10.883885s, do: back, region: ap}
  - {at: 12.09594s, do: outage, region: ap}
  - {at: 13.080939s, do: back, region: ap}
  - {at: 13.837504s, do: outage, region: ap}
  - {at: 14.872744s, do: back, region: ap}
  - {at: 15.747399s, do: outage, region: ap}
  - {at: 16.993675s, do: back, region: ap}
  - {at: 17.822882s, do: outage, region: ap}
  - {at: 18.953091s, do: back, region: ap}
  - {at: 20.112849s, do: outage, region: ap}
  - {at: 21.245286s, do: back, region: ap}
  - {at: 22.47679s, do: outage, region: ap}
  - {at: 23.648192s, do: back, region: ap}
  - {at: 24.749729s, do: outage, region: ap}
  - {at: 25.733695s, do: back, region: ap}
  - {at: 26.802722s, do: outage, region: ap}
  - {at: 27.903974s, do: back, region: ap}
  - {at: 28.990774s, do: outage, region: ap}
  - {at: 29.853551s, do: back, region: ap}
  - {at: 30.79379s, do: outage, region: ap}
  - {at: 31.926617s, do: back, region: ap}
  - {at: 32.775614s, do: outage, region: ap}
  - {at: 33.585323s, do: back, region: ap}
  - {at: 34.376493s, do: outage, region: ap}
  - {at: 35.294884s, do: back, region: ap}
  - {at: 36.150921s, do: outage, region: ap}
  - {at: 36.924486s, do: back, region: ap}
  - {at: 37.793252s, do: outage, region: ap}
  - {at: 38.946806s, do: back, region: ap}
  - {at: 39.715546s, do: outage, region: ap}
  - {at: 40.593213s, do: back, region: ap}
  - {at: 41.818651s, do: outage, region: ap}
  - {at: 42.572328s, do: back, region: ap}
  - {at: 43.557552s, do: outage, region: ap}
  - {at: 44.342929s, do: back, region: ap}
  - {at: 45.231141s, do: outage, region: ap}
  - {at: 46.095134s, do: back, region: ap}
  - {at: 9.154103s, do: outage, region: ap}
  - {at: 2m9.154103s, do: back, region: ap}
heal: 2m48s
final: []
