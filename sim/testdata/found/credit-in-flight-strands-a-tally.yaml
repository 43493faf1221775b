name: "random world"
about: "a tally was debited with a surrender, and not credited when the tokens were assigned to a store that failed again"
seed: 400001061
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 3}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 75ms, jitter: 80ms}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s}
features:
  - "a store that flaps"
  - "failovers to complete replicas"
  - "idle regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
events:
  - {at: 4.240078s, do: outage, region: ap}
  - {at: 5.489114s, do: back, region: ap}
  - {at: 6.984487s, do: outage, region: ap}
  - {at: 7.87749s, do: back, region: ap}
  - {at: 9.311792s, do: outage, region: ap}
  - {at: 10.18583s, do: back, region: ap}
  - {at: 11.799475s, do: outage, region: ap}
  - {at: 13.005066s, do: back, region: ap}
  - {at: 14.680805s, do: outage, region: ap}
  - {at: 15.745425s, do: back, region: ap}
  - {at: 17.460619s, do: outage, region: ap}
  - {at: 18.477073s, do: back, region: ap}
  - {at: 20.400689s, do: outage, region: ap}
  - {at: 21.245297s, do: back, region: ap}
  - {at: 23.143256s, do: outage, region: ap}
  - {at: 24.185553s, do: back, region: ap}
  - {at: 26.00656s, do: outage, region: ap}
  - {at: 26.773853s, do: back, region: ap}
  - {at: 28.071721s, do: outage, region: ap}
  - {at: 28.894707s, do: back, region: ap}
  - {at: 30.224439s, do: outage, region: ap}
  - {at: 31.396672s, do: back, region: ap}
  - {at: 33.014967s, do: outage, region: ap}
  - {at: 33.864984s, do: back, region: ap}
  - {at: 35.432465s, do: outage, region: ap}
  - {at: 36.437457s, do: back, region: ap}
  - {at: 37.911421s, do: outage, region: ap}
  - {at: 38.820656s, do: back, region: ap}
  - {at: 40.789414s, do: outage, region: ap}
  - {at: 41.989504s, do: back, region: ap}
  - {at: 43.583061s, do: outage, region: ap}
  - {at: 44.689632s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=bob", steady: 1.943427250636815}
  - {region: eu, key: "client=ann", steady: 1.316772974311783}
  - {region: us, key: "client=ann", steady: 1.2905814563178133}
  - {region: sa, key: "client=ann", steady: 1.3141649570552218}
  - {region: sa, key: "client=bob", steady: 1.120216911863641}
