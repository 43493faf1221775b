name: "random world"
about: "a failover had ended a steady customer's lease, so the tally of the next outage started empty"
seed: 400010692
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.24446459091851774}
log: {jitter: 40ms}
faults: {outages: 10s, nonsense: 1}
features:
  - "a single region"
  - "a store that flaps"
  - "failovers to complete replicas"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "repeated messages"
  - "slow stores"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
events:
  - {at: 4.757074s, do: outage, region: ap}
  - {at: 5.03445s, do: back, region: ap}
  - {at: 8.050802s, do: outage, region: ap}
  - {at: 8.352145s, do: back, region: ap}
  - {at: 10.796179s, do: outage, region: ap}
  - {at: 11.127897s, do: back, region: ap}
  - {at: 14.168554s, do: outage, region: ap}
  - {at: 14.398736s, do: back, region: ap}
  - {at: 18.126362s, do: outage, region: ap}
  - {at: 18.441505s, do: back, region: ap}
  - {at: 21.856254s, do: outage, region: ap}
  - {at: 22.185867s, do: back, region: ap}
  - {at: 25.025389s, do: outage, region: ap}
  - {at: 25.31882s, do: back, region: ap}
  - {at: 28.592815s, do: outage, region: ap}
  - {at: 28.854185s, do: back, region: ap}
  - {at: 32.386148s, do: outage, region: ap}
  - {at: 32.743173s, do: back, region: ap}
  - {at: 35.908851s, do: outage, region: ap}
  - {at: 36.25615s, do: back, region: ap}
  - {at: 39.826022s, do: outage, region: ap}
  - {at: 40.073272s, do: back, region: ap}
  - {at: 43.703283s, do: outage, region: ap}
  - {at: 44.012339s, do: back, region: ap}
  - {at: 46.650337s, do: outage, region: ap}
  - {at: 46.947782s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.1608728619682278}
  - {region: ap, key: "client=bob", steady: 0.8750734073970587}
