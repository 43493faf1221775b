# generated from seed 430000162 at commit 5ab768252538
name: "random world"
about: "another region could get no session after its own outage, and the auditor did not see a second failure"
seed: 430000162
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {jitter: 2ms}
log: {jitter: 1ms}
faults: {outages: 10s}
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "failovers to complete replicas"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "guest=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
events:
  - {at: 5.614313s, do: outage, region: ap}
  - {at: 8.506703s, do: back, region: ap}
  - {at: 8.719607s, do: outage, region: ap}
  - {at: 12.091371s, do: back, region: ap}
  - {at: 12.281156s, do: outage, region: ap}
  - {at: 15.831138s, do: back, region: ap}
  - {at: 16.070006s, do: outage, region: ap}
  - {at: 19.251349s, do: back, region: ap}
  - {at: 19.491184s, do: outage, region: ap}
  - {at: 22.967086s, do: back, region: ap}
  - {at: 23.118357s, do: outage, region: ap}
  - {at: 25.78716s, do: back, region: ap}
  - {at: 25.972959s, do: outage, region: ap}
  - {at: 28.497166s, do: back, region: ap}
  - {at: 28.73011s, do: outage, region: ap}
  - {at: 32.188515s, do: back, region: ap}
  - {at: 32.356103s, do: outage, region: ap}
  - {at: 35.488579s, do: back, region: ap}
  - {at: 35.719135s, do: outage, region: ap}
  - {at: 37.984412s, do: back, region: ap}
  - {at: 38.186206s, do: outage, region: ap}
  - {at: 40.512808s, do: back, region: ap}
  - {at: 40.724443s, do: outage, region: ap}
  - {at: 44.002082s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 2.48476526662282}
  - {region: ap, key: "guest=bob", steady: 5.297700590128439}
  - {region: eu, key: "client=ann", steady: 1.7038705670286713}
  - {region: eu, key: "guest=bob", steady: 0.2646136799012666}
  - {region: us, key: "client=ann", steady: 2.819495575715183}
  - {region: us, key: "guest=bob", steady: 4.468815715295929}
