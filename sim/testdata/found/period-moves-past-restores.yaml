name: "random world"
about: "a new anchor moved an unused period past two restores, but it stayed marked as shortened"
seed: 77302900
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: fixed_window, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 1.5s, loss: 0.08681265338358701, held: 0.10405030219729328}
log: {commit: 5ms, jitter: 300ms, lost: 0.014286189738394612}
clocks: {drift_ppm: 4900}
faults: {elections: 20m0s, loyal: 0.8615063093831214, outages: 30m0s, lost_replies: 0.009370709405146638, steps: 1h0m0s, nonsense: 0.009842123943614204}
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "anchors"
  - "callers with deadlines"
  - "clocks that are set"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "fixed windows"
  - "hours instead of a minute"
  - "imported balances"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "resets of customers"
  - "restores of a backup"
  - "stalls of stores with two agents"
  - "store outages"
  - "top-ups"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "waiting callers"
deadline: 20ms
settle: 0s
duration: 1h2m0s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m5s, 8]], every: 17m5s}
  - {region: ap, key: "client=bob", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m5s, 8]], every: 17m5s}
  - {region: eu, key: "client=ann", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m5s, 8]], every: 17m5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m5s, 8]], every: 17m5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m5s, 8]], every: 17m5s}
  - {region: us, key: "client=bob", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m5s, 8]], every: 17m5s, cost: [1, 3]}
events:
  - {at: 4m15.869222s, do: cut, region: eu}
  - {at: 13m47.004111s, do: mend, region: eu}
  - {at: 23m8.818665s, do: cut, region: ap}
  - {at: 35m30.853854s, do: mend, region: ap}
  - {at: 25m37.949423s, do: outage, region: eu}
  - {at: 28m53.776363s, do: back, region: eu}
  - {at: 14m15.730606s, do: outage, region: ap}
  - {at: 17m25.409206s, do: back, region: ap}
heal: 1h0m0s
final: []
