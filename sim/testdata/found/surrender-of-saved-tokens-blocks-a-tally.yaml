# generated from seed 866000898
name: "random world"
about: "a region surrenders tokens that it has saved, and the debt keeps its tally empty in a later outage"
seed: 866000898
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 1, agents: 2}
  - {name: af, weight: 3, agents: 2}
  - {name: au, weight: 3, agents: 2}
  - {name: br, weight: 1, agents: 2}
  - {name: ca, weight: 2, agents: 2}
  - {name: de, weight: 1, agents: 2}
  - {name: fr, weight: 2, agents: 2}
  - {name: id, weight: 2, agents: 2}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 0.5}
features:
  - "a store that flaps"
  - "an outage of minutes"
  - "customers who move"
  - "failovers to complete replicas"
  - "idle regions"
  - "many regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "planners that talk nonsense"
  - "steady customers through outages"
  - "store outages"
  - "stores that fail together"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 35s
settle: 5s
duration: 2m
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: au, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ca, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ca, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: id, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
events:
  - {at: 5.495737s, do: outage, region: ap}
  - {at: 6.426445s, do: back, region: ap}
  - {at: 8.92696s, do: outage, region: ap}
  - {at: 9.707824s, do: back, region: ap}
  - {at: 12.753757s, do: outage, region: ap}
  - {at: 13.8022s, do: back, region: ap}
  - {at: 16.443251s, do: outage, region: ap}
  - {at: 17.677749s, do: back, region: ap}
  - {at: 20.873639s, do: outage, region: ap}
  - {at: 22.050558s, do: back, region: ap}
  - {at: 25.625211s, do: outage, region: ap}
  - {at: 26.734033s, do: back, region: ap}
  - {at: 30.330866s, do: outage, region: ap}
  - {at: 31.530632s, do: back, region: ap}
  - {at: 34.987781s, do: outage, region: ap}
  - {at: 35.894776s, do: back, region: ap}
  - {at: 38.469625s, do: outage, region: ap}
  - {at: 39.254433s, do: back, region: ap}
  - {at: 42.296673s, do: outage, region: ap}
  - {at: 43.091984s, do: back, region: ap}
  - {at: 45.667877s, do: outage, region: ap}
  - {at: 46.776413s, do: back, region: ap}
  - {at: 2.857803s, do: outage, region: ap}
  - {at: 12.017228s, do: outage, region: ap}
  - {at: 32.017228s, do: back, region: ap}
  - {at: 12.700261s, do: outage, region: eu}
  - {at: 32.700261s, do: back, region: eu}
