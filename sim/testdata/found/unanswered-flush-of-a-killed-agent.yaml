# generated from seed 410000408 at commit ad3df4e1a5fa
name: "random world"
about: "a sole agent was killed after a flush without a reply, and the auditor counted the recovered copy against the bound"
seed: 410000408
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 200, quota: {algorithm: sliding_window_log, on_store_failure: deny}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 182, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {loss: 0.26659494295191366, held: 0.850148949453979}
log: {commit: 1ms, jitter: 40ms}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, partitions: 5s, outages: 10s, frozen: 0.5, lost_replies: 0.06426379312258795, kills: 10s, limits: 8s, nonsense: 0.5}
explore: true
features:
  - "a region that joins"
  - "a store that flaps"
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "frozen clocks"
  - "killed agents"
  - "late costs of budgets"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost replies of stores"
  - "on_store_failure: deny"
  - "partitions"
  - "planners that talk nonsense"
  - "probes of budgets"
  - "refunds of rates"
  - "resets of rates"
  - "resets that are removed"
  - "sliding windows"
  - "store outages"
  - "temporary limits"
wake_after: 22s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 10], afterwards: refund}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 10], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
events:
  - {at: 30s, do: join, region: eu}
  - {at: 4.96983s, do: outage, region: ap}
  - {at: 5.212075s, do: back, region: ap}
  - {at: 6.72753s, do: outage, region: ap}
  - {at: 6.970437s, do: back, region: ap}
  - {at: 8.298142s, do: outage, region: ap}
  - {at: 8.672804s, do: back, region: ap}
  - {at: 10.579113s, do: outage, region: ap}
  - {at: 10.85099s, do: back, region: ap}
  - {at: 12.115431s, do: outage, region: ap}
  - {at: 12.453216s, do: back, region: ap}
  - {at: 13.949907s, do: outage, region: ap}
  - {at: 14.192508s, do: back, region: ap}
  - {at: 16.073452s, do: outage, region: ap}
  - {at: 16.344704s, do: back, region: ap}
  - {at: 17.887591s, do: outage, region: ap}
  - {at: 18.245439s, do: back, region: ap}
  - {at: 19.717837s, do: outage, region: ap}
  - {at: 19.984984s, do: back, region: ap}
  - {at: 21.916748s, do: outage, region: ap}
  - {at: 22.190651s, do: back, region: ap}
  - {at: 23.820965s, do: outage, region: ap}
  - {at: 24.066746s, do: back, region: ap}
  - {at: 25.380194s, do: outage, region: ap}
  - {at: 25.706074s, do: back, region: ap}
  - {at: 26.968751s, do: outage, region: ap}
  - {at: 27.296711s, do: back, region: ap}
  - {at: 28.689175s, do: outage, region: ap}
  - {at: 28.980399s, do: back, region: ap}
  - {at: 30.247846s, do: outage, region: ap}
  - {at: 30.56614s, do: back, region: ap}
  - {at: 32.149852s, do: outage, region: ap}
  - {at: 32.404034s, do: back, region: ap}
  - {at: 33.630035s, do: outage, region: ap}
  - {at: 33.91229s, do: back, region: ap}
  - {at: 35.650161s, do: outage, region: ap}
  - {at: 35.9951s, do: back, region: ap}
  - {at: 37.888257s, do: outage, region: ap}
  - {at: 38.22468s, do: back, region: ap}
  - {at: 39.909882s, do: outage, region: ap}
  - {at: 40.240594s, do: back, region: ap}
  - {at: 41.489909s, do: outage, region: ap}
  - {at: 41.783096s, do: back, region: ap}
  - {at: 43.269407s, do: outage, region: ap}
  - {at: 43.625699s, do: back, region: ap}
  - {at: 45.265722s, do: outage, region: ap}
  - {at: 45.558521s, do: back, region: ap}
  - {at: 47.11506s, do: outage, region: ap}
  - {at: 47.423716s, do: back, region: ap}
heal: 48s
final: []
