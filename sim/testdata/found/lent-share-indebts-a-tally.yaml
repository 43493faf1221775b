# generated from seed 869001288 at commit 29c2beb99e99
name: "random world"
about: "the initial burst of a lent share was a debt of its tally, which the tokens of the ended lease did not repay"
seed: 869001288
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, weights: {ap: 1, eu: 5}, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 80ms}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s}
features:
  - "a store that flaps"
  - "an outage of minutes"
  - "customers who move"
  - "on_store_failure by default"
  - "only stores fail"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "weights in a rule"
settle: 5s
duration: 1m56s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
events:
  - {at: 4.275112s, do: outage, region: ap}
  - {at: 4.561324s, do: back, region: ap}
  - {at: 6.252609s, do: outage, region: ap}
  - {at: 6.504552s, do: back, region: ap}
  - {at: 8.127912s, do: outage, region: ap}
  - {at: 8.429278s, do: back, region: ap}
  - {at: 10.138183s, do: outage, region: ap}
  - {at: 10.483504s, do: back, region: ap}
  - {at: 12.159912s, do: outage, region: ap}
  - {at: 12.402241s, do: back, region: ap}
  - {at: 14.137939s, do: outage, region: ap}
  - {at: 14.422076s, do: back, region: ap}
  - {at: 16.401484s, do: outage, region: ap}
  - {at: 16.694707s, do: back, region: ap}
  - {at: 18.418297s, do: outage, region: ap}
  - {at: 18.668911s, do: back, region: ap}
  - {at: 20.368928s, do: outage, region: ap}
  - {at: 20.60293s, do: back, region: ap}
  - {at: 22.561067s, do: outage, region: ap}
  - {at: 22.792222s, do: back, region: ap}
  - {at: 24.397891s, do: outage, region: ap}
  - {at: 24.663429s, do: back, region: ap}
  - {at: 25.968043s, do: outage, region: ap}
  - {at: 26.304932s, do: back, region: ap}
  - {at: 28.22586s, do: outage, region: ap}
  - {at: 28.461542s, do: back, region: ap}
  - {at: 30.156361s, do: outage, region: ap}
  - {at: 30.47071s, do: back, region: ap}
  - {at: 32.162765s, do: outage, region: ap}
  - {at: 32.525089s, do: back, region: ap}
  - {at: 33.745128s, do: outage, region: ap}
  - {at: 34.05126s, do: back, region: ap}
  - {at: 35.65804s, do: outage, region: ap}
  - {at: 35.917666s, do: back, region: ap}
  - {at: 37.715308s, do: outage, region: ap}
  - {at: 37.997067s, do: back, region: ap}
  - {at: 39.72282s, do: outage, region: ap}
  - {at: 40.069527s, do: back, region: ap}
  - {at: 42.039249s, do: outage, region: ap}
  - {at: 42.276117s, do: back, region: ap}
  - {at: 44.187351s, do: outage, region: ap}
  - {at: 44.461014s, do: back, region: ap}
  - {at: 45.866323s, do: outage, region: ap}
  - {at: 46.127536s, do: back, region: ap}
  - {at: 47.381314s, do: outage, region: ap}
  - {at: 47.62307s, do: back, region: ap}
  - {at: 23.204933s, do: outage, region: ap}
