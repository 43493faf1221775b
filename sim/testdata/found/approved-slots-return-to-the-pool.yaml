# generated from seed 733000444 at commit bc368ec4
name: "random world"
about: "the pool paid with the slots of an ended lease, from which the tally had approved requests in the same window"
seed: 733000444
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms}
log: {commit: 1ms, jitter: 1ms}
faults: {outages: 10s}
features:
  - "a single region"
  - "a store that flaps"
  - "an outage of minutes"
  - "failovers to complete replicas"
  - "on_store_failure by default"
  - "only stores fail"
  - "sliding windows"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
wake_after: 22s
settle: 5s
duration: 3m48s
load:
  - {points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
events:
  - {at: 4.968281s, do: outage, region: ap}
  - {at: 7.340025s, do: back, region: ap}
  - {at: 7.583787s, do: outage, region: ap}
  - {at: 9.854529s, do: back, region: ap}
  - {at: 10.048199s, do: outage, region: ap}
  - {at: 13.652476s, do: back, region: ap}
  - {at: 13.863939s, do: outage, region: ap}
  - {at: 17.48569s, do: back, region: ap}
  - {at: 17.641854s, do: outage, region: ap}
  - {at: 21.3308s, do: back, region: ap}
  - {at: 21.535444s, do: outage, region: ap}
  - {at: 24.627508s, do: back, region: ap}
  - {at: 24.83239s, do: outage, region: ap}
  - {at: 27.786984s, do: back, region: ap}
  - {at: 27.972946s, do: outage, region: ap}
  - {at: 30.724828s, do: back, region: ap}
  - {at: 30.882905s, do: outage, region: ap}
  - {at: 34.439047s, do: back, region: ap}
  - {at: 34.649476s, do: outage, region: ap}
  - {at: 38.193813s, do: back, region: ap}
  - {at: 38.43535s, do: outage, region: ap}
  - {at: 42.07377s, do: back, region: ap}
  - {at: 21.603401s, do: outage, region: ap}
  - {at: 2m21.603401s, do: back, region: ap}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 5.30182801648811}
  - {region: ap, key: "client=bob", steady: 0.7494976921940613}
