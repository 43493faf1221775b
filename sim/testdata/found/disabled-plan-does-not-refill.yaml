name: "random world"
about: "a bucket does not refill while its plan has a temporary limit of 0, which the checker must know"
seed: 733002156
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 193, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 193, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 579, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 193, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 193, quota: {algorithm: token_bucket, standing_share: 0, on_cold_start: admit, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {jitter: 400ms, duplicate: 0.049236806470233804, held: 0.9511669850590969}
log: {jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.8969491609693504, resets: 10s, kills: 10s, steps: 15s, limits: 3s, nonsense: 0.5}
explore: true
features:
  - "a store that flaps"
  - "an older cluster version that is upgraded"
  - "budgets"
  - "clocks that are set"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "fixed windows"
  - "killed agents"
  - "late costs of budgets"
  - "on_store_failure: local"
  - "overrides"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "repeated messages"
  - "settlements of rates"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: settle}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: settle}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 40], afterwards: settle}
events:
  - {at: 4.531707s, do: outage, region: ap}
  - {at: 13.743061s, do: back, region: ap}
  - {at: 13.894131s, do: outage, region: ap}
  - {at: 21.149007s, do: back, region: ap}
  - {at: 21.340836s, do: outage, region: ap}
  - {at: 31.088848s, do: back, region: ap}
  - {at: 31.316528s, do: outage, region: ap}
  - {at: 37.601908s, do: back, region: ap}
heal: 48s
final: []
