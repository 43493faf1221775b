# generated from seed 574002942 at commit 1b7b4ee351c6
name: "random world"
about: "a call that timed out had charged a final cost, its retry found no rule, and the checker expected no bill"
seed: 574002942
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 178, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 178, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 534, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {jitter: 2ms, duplicate: 0.06993189444795886}
log: {lost: 0.05794934264570069, unknown: 0.015424375106642164}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.09250860709876618, partitions: 15s, lost_replies: 0.09886954293115263, limits: 3s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "a store that flaps"
  - "agents that stop as planned"
  - "anchors"
  - "budgets"
  - "callers with deadlines"
  - "clients that give up or crash"
  - "crowds that share a rate"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "elections"
  - "fixed windows"
  - "idle regions"
  - "late costs of budgets"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "stores that pause"
  - "temporary limits"
  - "top-ups"
wake_after: 22s
deadline: 200ms
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
events:
  - {at: 4.597788s, do: outage, region: ap}
  - {at: 7.384681s, do: back, region: ap}
  - {at: 9.036675s, do: outage, region: ap}
  - {at: 11.745406s, do: back, region: ap}
  - {at: 13.724731s, do: outage, region: ap}
  - {at: 16.663656s, do: back, region: ap}
  - {at: 18.452936s, do: outage, region: ap}
  - {at: 21.325544s, do: back, region: ap}
  - {at: 22.831259s, do: outage, region: ap}
  - {at: 25.68309s, do: back, region: ap}
  - {at: 27.627912s, do: outage, region: ap}
  - {at: 30.808613s, do: back, region: ap}
  - {at: 32.544567s, do: outage, region: ap}
  - {at: 35.630911s, do: back, region: ap}
  - {at: 37.506326s, do: outage, region: ap}
  - {at: 40.405965s, do: back, region: ap}
  - {at: 41.830443s, do: outage, region: ap}
  - {at: 45.189514s, do: back, region: ap}
heal: 48s
final: []
