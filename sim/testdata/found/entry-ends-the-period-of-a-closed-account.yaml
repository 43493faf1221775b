name: "random world"
about: "one entry ends a period, deletes the idle account, and opens it under another plan"
seed: 883001595
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 116, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 116/day}
  - {domain: api, descriptor: {user: eve}, override: 232/day, name: "user=eve-5"}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 3, agents: 1}
  - {name: af, weight: 3, agents: 1}
  - {name: au, weight: 2, agents: 1}
  - {name: br, weight: 1, agents: 1}
  - {name: ca, weight: 2, agents: 1}
  - {name: de, weight: 2, agents: 1}
  - {name: fr, weight: 2, agents: 1}
  - {name: id, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 2ms}
log: {jitter: 40ms}
faults: {outages: 10s, nonsense: 0.5}
explore: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "budgets"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers who move"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "idle regions"
  - "late costs of budgets"
  - "many regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "probes of budgets"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
  - "stores that pause"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: af, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: af, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: au, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: br, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ca, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: de, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: de, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: id, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: id, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
events:
  - {at: 5.281214s, do: outage, region: ap}
  - {at: 6.42489s, do: back, region: ap}
  - {at: 6.670701s, do: outage, region: ap}
  - {at: 7.461368s, do: back, region: ap}
  - {at: 7.702751s, do: outage, region: ap}
  - {at: 8.760632s, do: back, region: ap}
  - {at: 8.946302s, do: outage, region: ap}
  - {at: 9.973151s, do: back, region: ap}
  - {at: 10.151452s, do: outage, region: ap}
  - {at: 10.912543s, do: back, region: ap}
  - {at: 11.107735s, do: outage, region: ap}
  - {at: 12.124752s, do: back, region: ap}
  - {at: 12.339559s, do: outage, region: ap}
  - {at: 13.107028s, do: back, region: ap}
  - {at: 13.333293s, do: outage, region: ap}
  - {at: 14.377071s, do: back, region: ap}
  - {at: 14.601172s, do: outage, region: ap}
  - {at: 15.498924s, do: back, region: ap}
  - {at: 15.650167s, do: outage, region: ap}
  - {at: 16.882809s, do: back, region: ap}
  - {at: 17.071674s, do: outage, region: ap}
  - {at: 17.929894s, do: back, region: ap}
  - {at: 18.094133s, do: outage, region: ap}
  - {at: 19.221939s, do: back, region: ap}
  - {at: 19.433465s, do: outage, region: ap}
  - {at: 20.508794s, do: back, region: ap}
  - {at: 20.680997s, do: outage, region: ap}
  - {at: 21.922146s, do: back, region: ap}
  - {at: 22.147648s, do: outage, region: ap}
  - {at: 22.964934s, do: back, region: ap}
  - {at: 23.157845s, do: outage, region: ap}
  - {at: 24.362585s, do: back, region: ap}
  - {at: 24.518066s, do: outage, region: ap}
  - {at: 25.567049s, do: back, region: ap}
  - {at: 25.733407s, do: outage, region: ap}
  - {at: 26.725739s, do: back, region: ap}
  - {at: 26.897102s, do: outage, region: ap}
  - {at: 27.706281s, do: back, region: ap}
  - {at: 27.882384s, do: outage, region: ap}
  - {at: 28.987884s, do: back, region: ap}
  - {at: 29.15538s, do: outage, region: ap}
  - {at: 30.370027s, do: back, region: ap}
  - {at: 30.588573s, do: outage, region: ap}
  - {at: 31.821512s, do: back, region: ap}
  - {at: 32.024996s, do: outage, region: ap}
  - {at: 32.843718s, do: back, region: ap}
  - {at: 33.012853s, do: outage, region: ap}
  - {at: 34.008645s, do: back, region: ap}
  - {at: 34.20593s, do: outage, region: ap}
  - {at: 35.354069s, do: back, region: ap}
  - {at: 35.529038s, do: outage, region: ap}
  - {at: 36.681402s, do: back, region: ap}
  - {at: 36.881773s, do: outage, region: ap}
  - {at: 37.638154s, do: back, region: ap}
  - {at: 37.886384s, do: outage, region: ap}
  - {at: 39.060253s, do: back, region: ap}
  - {at: 39.255379s, do: outage, region: ap}
  - {at: 40.258323s, do: back, region: ap}
  - {at: 40.449363s, do: outage, region: ap}
  - {at: 41.603493s, do: back, region: ap}
  - {at: 41.796198s, do: outage, region: ap}
  - {at: 42.661823s, do: back, region: ap}
  - {at: 42.861636s, do: outage, region: ap}
  - {at: 43.977257s, do: back, region: ap}
  - {at: 44.194242s, do: outage, region: ap}
  - {at: 44.972911s, do: back, region: ap}
  - {at: 45.160291s, do: outage, region: ap}
  - {at: 46.235132s, do: back, region: ap}
heal: 48s
final: []
