# generated from seed 410000788 at commit ad3df4e1a5fa
name: "random world"
about: "a store was back too briefly for one agent's charge, and the auditor forgot that the other had used it"
seed: 410000788
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3, weights: {ap: 4, eu: 1}}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 80ms}
log: {commit: 5ms, jitter: 1ms}
faults: {outages: 10s, nonsense: 0.5}
explore: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "an outage of minutes"
  - "budgets"
  - "costs: before and after"
  - "days that pass at once"
  - "failovers to complete replicas"
  - "local-first budgets"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "refunds of budgets"
  - "sliding windows"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 3m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
events:
  - {at: 5.14507s, do: outage, region: ap}
  - {at: 6.789853s, do: back, region: ap}
  - {at: 6.977103s, do: outage, region: ap}
  - {at: 8.391031s, do: back, region: ap}
  - {at: 8.631237s, do: outage, region: ap}
  - {at: 10.15698s, do: back, region: ap}
  - {at: 10.379313s, do: outage, region: ap}
  - {at: 11.64196s, do: back, region: ap}
  - {at: 11.819847s, do: outage, region: ap}
  - {at: 13.177316s, do: back, region: ap}
  - {at: 13.340967s, do: outage, region: ap}
  - {at: 14.830952s, do: back, region: ap}
  - {at: 15.01368s, do: outage, region: ap}
  - {at: 16.578471s, do: back, region: ap}
  - {at: 16.736561s, do: outage, region: ap}
  - {at: 18.269238s, do: back, region: ap}
  - {at: 18.439709s, do: outage, region: ap}
  - {at: 20.202407s, do: back, region: ap}
  - {at: 20.355796s, do: outage, region: ap}
  - {at: 21.953062s, do: back, region: ap}
  - {at: 22.117477s, do: outage, region: ap}
  - {at: 23.34338s, do: back, region: ap}
  - {at: 23.554514s, do: outage, region: ap}
  - {at: 25.371035s, do: back, region: ap}
  - {at: 25.522138s, do: outage, region: ap}
  - {at: 26.928565s, do: back, region: ap}
  - {at: 27.128427s, do: outage, region: ap}
  - {at: 28.428062s, do: back, region: ap}
  - {at: 28.616546s, do: outage, region: ap}
  - {at: 30.374093s, do: back, region: ap}
  - {at: 30.58277s, do: outage, region: ap}
  - {at: 32.00715s, do: back, region: ap}
  - {at: 32.204472s, do: outage, region: ap}
  - {at: 34.008215s, do: back, region: ap}
  - {at: 34.207891s, do: outage, region: ap}
  - {at: 35.533655s, do: back, region: ap}
  - {at: 35.71683s, do: outage, region: ap}
  - {at: 36.909578s, do: back, region: ap}
  - {at: 37.085489s, do: outage, region: ap}
  - {at: 38.399246s, do: back, region: ap}
  - {at: 38.55957s, do: outage, region: ap}
  - {at: 40.100668s, do: back, region: ap}
  - {at: 40.27778s, do: outage, region: ap}
  - {at: 41.504597s, do: back, region: ap}
  - {at: 41.754023s, do: outage, region: ap}
  - {at: 43.33087s, do: back, region: ap}
  - {at: 43.535706s, do: outage, region: ap}
  - {at: 44.991093s, do: back, region: ap}
  - {at: 20.51956s, do: outage, region: ap}
  - {at: 2m20.51956s, do: back, region: ap}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 63.602559583586036}
  - {region: ap, key: "client=bob", steady: 17.904653894744776}
  - {region: eu, key: "client=ann", steady: 45.86651978954579}
  - {region: eu, key: "client=bob", steady: 7.759435592109343}
  - {region: us, key: "client=ann", steady: 52.68596554157709}
  - {region: us, key: "client=bob", steady: 32.48681387673989}
