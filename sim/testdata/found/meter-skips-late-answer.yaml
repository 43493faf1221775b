name: "random world"
about: "a meter skips a request that is admitted after its deadline, which only the checks of a company allowed"
seed: 190303922
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 145, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 145, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 435, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 145, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 145, quota: {algorithm: token_bucket, standing_share: 0.1, on_cold_start: admit, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 2.5s, held: 0.6179651847606039}
log: {jitter: 1ms, lost: 0.18550623368326158}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.4038965974503198, partitions: 15s, outages: 10s, frozen: 0.5, lost_replies: 0.029526463457298393, kills: 10s}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "budgets"
  - "callers with deadlines"
  - "changes of plan"
  - "costs: before and after"
  - "customers who take all everywhere"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "erasures"
  - "fixed windows"
  - "frozen clocks"
  - "imported balances"
  - "killed agents"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure: allow"
  - "partitions"
  - "planners that wish at random"
  - "plans with one counter"
  - "prepaid budgets"
  - "refunds of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "removed regions"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "two agents in each region"
deadline: 20ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.12283872670130025}
  - {region: ap, key: "client=bob", steady: 0.050304868241012914}
  - {region: eu, key: "client=ann", steady: 0.07387383854744439}
  - {region: eu, key: "client=bob", steady: 0.0594277927504732}
  - {region: us, key: "client=ann", steady: 0.0570538189041514}
  - {region: us, key: "client=bob", steady: 0.05795216758070713}
