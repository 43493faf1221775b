# generated from seed 733000373 at commit bc368ec4
name: "random world"
about: "slots that expired together went to the greedy region in every window, because so many were free at once"
seed: 733000373
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.3, weights: {ap: 4, eu: 1}}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {jitter: 1.5s, loss: 0.19016883892636882, late: 0.08549482646655619, held: 0.6845841232167946}
log: {commit: 1ms, jitter: 300ms, lost: 0.06945950612961604}
faults: {elections: 30s, loyal: 0.49310943433869403, partitions: 5s, resets: 20s, lost_replies: 0.027654632913031742, nonsense: 1}
features:
  - "a store that flaps"
  - "deposed leaders that go on"
  - "elections"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "removed regions"
  - "restores of a backup"
  - "sliding windows"
  - "steady demand after the healing"
  - "stores that lose data"
  - "weights in a rule"
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
events:
  - {at: 5.206267s, do: outage, region: ap}
  - {at: 6.987554s, do: back, region: ap}
  - {at: 8.18978s, do: outage, region: ap}
  - {at: 9.336588s, do: back, region: ap}
  - {at: 10.581938s, do: outage, region: ap}
  - {at: 11.80523s, do: back, region: ap}
  - {at: 12.932771s, do: outage, region: ap}
  - {at: 14.15456s, do: back, region: ap}
  - {at: 15.257234s, do: outage, region: ap}
  - {at: 16.391393s, do: back, region: ap}
  - {at: 17.414428s, do: outage, region: ap}
  - {at: 18.57109s, do: back, region: ap}
  - {at: 19.460672s, do: outage, region: ap}
  - {at: 21.238198s, do: back, region: ap}
  - {at: 22.238741s, do: outage, region: ap}
  - {at: 23.857396s, do: back, region: ap}
  - {at: 24.8577s, do: outage, region: ap}
  - {at: 26.417217s, do: back, region: ap}
  - {at: 27.176528s, do: outage, region: ap}
  - {at: 28.69927s, do: back, region: ap}
  - {at: 29.904674s, do: outage, region: ap}
  - {at: 31.235954s, do: back, region: ap}
  - {at: 32.240332s, do: outage, region: ap}
  - {at: 33.677039s, do: back, region: ap}
  - {at: 34.543916s, do: outage, region: ap}
  - {at: 35.788722s, do: back, region: ap}
  - {at: 36.648802s, do: outage, region: ap}
  - {at: 37.864806s, do: back, region: ap}
  - {at: 39.055559s, do: outage, region: ap}
  - {at: 40.336236s, do: back, region: ap}
  - {at: 41.228108s, do: outage, region: ap}
  - {at: 42.871308s, do: back, region: ap}
  - {at: 43.698845s, do: outage, region: ap}
  - {at: 45.070411s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 12.153806020969594}
  - {region: ap, key: "client=bob", steady: 10.488779371130788}
  - {region: eu, key: "client=ann", steady: 1.3328835747222754}
  - {region: eu, key: "client=bob", steady: 26.126257700097373}
