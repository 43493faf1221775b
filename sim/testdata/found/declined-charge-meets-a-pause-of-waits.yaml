name: "random world"
about: "the leader declines a charge because a lease is on its way, but paid denials have used up the key's waiting period"
seed: 683412235
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 10}}, {name: second, unit: second, requests_per_unit: 10}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 124, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 124, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 124, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.1, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 2, agents: 1}
  - {name: af, weight: 1, agents: 1}
  - {name: au, weight: 1, agents: 1}
  - {name: br, weight: 1, agents: 1}
  - {name: ca, weight: 1, agents: 1}
  - {name: de, weight: 3, agents: 1}
  - {name: fr, weight: 1, agents: 1}
  - {name: id, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.16182281429585146}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s}
explore: true
features:
  - "a raise during an outage"
  - "a store that flaps"
  - "agents that renew every second"
  - "budgets"
  - "costs: before and after"
  - "custom limits of budgets"
  - "customers who move"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "late costs of budgets"
  - "local-first budgets"
  - "many regions"
  - "meters"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "refunds of budgets"
  - "repeated messages"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
  - "two small limits in a rule"
wake_after: 35s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 1.3636363636363635], [10s, 1.3636363636363635], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.45454545454545453], [10s, 0.45454545454545453], [10s, 40], [10.25s, 40]], every: 10.25s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0.45454545454545453], [10s, 0.45454545454545453], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: sa, key: "client=ann", points: [[0s, 0.45454545454545453], [10s, 0.45454545454545453], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: sa, key: "client=bob", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: af, key: "client=ann", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: af, key: "client=bob", points: [[0s, 0.45454545454545453], [10s, 0.45454545454545453], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: au, key: "client=ann", points: [[0s, 0.45454545454545453], [10s, 0.45454545454545453], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: au, key: "client=bob", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: br, key: "client=ann", points: [[0s, 0.45454545454545453], [10s, 0.45454545454545453], [10s, 40], [10.25s, 40]], every: 10.25s, cost: [1, 3]}
  - {region: br, key: "client=bob", points: [[0s, 1.3636363636363635], [10s, 1.3636363636363635], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: ca, key: "client=ann", points: [[0s, 1.3636363636363635], [10s, 1.3636363636363635], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: ca, key: "client=bob", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: de, key: "client=ann", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: de, key: "client=bob", points: [[0s, 1.3636363636363635], [10s, 1.3636363636363635], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: fr, key: "client=ann", points: [[0s, 1.3636363636363635], [10s, 1.3636363636363635], [10s, 40], [10.25s, 40]], every: 10.25s, cost: [1, 3]}
  - {region: fr, key: "client=bob", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: id, key: "client=ann", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: id, key: "client=bob", points: [[0s, 0.09090909090909091], [10s, 0.09090909090909091], [10s, 40], [10.25s, 40]], every: 10.25s}
events:
  - {at: 4.233649s, do: outage, region: ap}
  - {at: 12.162426s, do: back, region: ap}
  - {at: 12.946557s, do: outage, region: ap}
  - {at: 22.181323s, do: back, region: ap}
  - {at: 23.329774s, do: outage, region: ap}
  - {at: 29.48543s, do: back, region: ap}
  - {at: 30.592642s, do: outage, region: ap}
  - {at: 38.013724s, do: back, region: ap}
heal: 48s
final: []
