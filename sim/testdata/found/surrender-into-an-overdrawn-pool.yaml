# generated from seed 430001499 at commit 5ab768252538
name: "random world"
about: "a tally counted surrendered tokens that no pool could keep, so a steady customer was denied in the next outage"
seed: 430001499
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, weights: {ap: 1, eu: 5}, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 75ms, jitter: 2ms, duplicate: 0.015632885086706582}
log: {jitter: 1ms}
faults: {outages: 10s}
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "callers who send in a row"
  - "callers with deadlines"
  - "on_store_failure by default"
  - "only stores fail"
  - "repeated messages"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "weights in a rule"
deadline: 200ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.13333333333333333], [15s, 0.13333333333333333], [15s, 3.3333333333333335], [15.5s, 3.3333333333333335]], every: 15.5s, in_a_row: 15, pause: 100µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.10526315789473684], [15s, 0.10526315789473684], [15s, 2.6315789473684212], [15.5s, 2.6315789473684212]], every: 15.5s, cost: [1, 3], in_a_row: 19, pause: 1.6ms}
  - {region: eu, key: "client=ann", points: [[0s, 0.2], [15s, 0.2], [15s, 5], [15.5s, 5]], every: 15.5s, in_a_row: 10, pause: 400µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.1], [15s, 0.1], [15s, 2.5], [15.5s, 2.5]], every: 15.5s, cost: [1, 3], in_a_row: 20, pause: 1.6ms}
events:
  - {at: 5.250083s, do: outage, region: ap}
  - {at: 11.726566s, do: back, region: ap}
  - {at: 14.040331s, do: outage, region: ap}
  - {at: 21.226598s, do: back, region: ap}
  - {at: 24.923749s, do: outage, region: ap}
  - {at: 33.757135s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 6.92874854565563}
  - {region: ap, key: "client=bob", steady: 4.127469658276234}
  - {region: eu, key: "client=ann", steady: 1.7391710682174946}
  - {region: eu, key: "client=bob", steady: 2.609877807533856}
