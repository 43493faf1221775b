name: "random world"
about: "the checker counted the invoiced overage of a closed period against what its higher limit had left for late usage"
seed: 471080665
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 10}}, {name: second, unit: second, requests_per_unit: 2}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 194, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny}}}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 194, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 194, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 194/month}
  - {domain: api, descriptor: {user: eve}, override: 388/month, name: "user=eve-5"}
regions:
  - {name: ap, weight: 2, agents: 11}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
log: {jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.01572969091898273, nonsense: 0.1}
explore: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "budgets"
  - "callers with deadlines"
  - "costs: before and after"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers who move"
  - "days that pass at once"
  - "late costs of budgets"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
  - "stores that fail together"
  - "two small limits in a rule"
  - "up to twelve agents in a region"
wake_after: 35s
deadline: 20ms
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.33333333333333337], [10s, 0.33333333333333337], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 40], [10.25s, 40]], every: 10.25s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 0.33333333333333337], [10s, 0.33333333333333337], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: us, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 40], [10.25s, 40]], every: 10.25s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 5], [10s, 5], [10s, 40], [10.25s, 40]], every: 10.25s}
events:
  - {at: 3.802981s, do: outage, region: ap}
  - {at: 5.038176s, do: back, region: ap}
  - {at: 8.045286s, do: outage, region: ap}
  - {at: 9.205316s, do: back, region: ap}
  - {at: 12.218266s, do: outage, region: ap}
  - {at: 13.820472s, do: back, region: ap}
  - {at: 16.631945s, do: outage, region: ap}
  - {at: 17.953672s, do: back, region: ap}
  - {at: 21.090185s, do: outage, region: ap}
  - {at: 22.719316s, do: back, region: ap}
  - {at: 25.227183s, do: outage, region: ap}
  - {at: 26.828521s, do: back, region: ap}
  - {at: 29.434406s, do: outage, region: ap}
  - {at: 30.946184s, do: back, region: ap}
  - {at: 34.30295s, do: outage, region: ap}
  - {at: 35.468583s, do: back, region: ap}
  - {at: 38.579924s, do: outage, region: ap}
  - {at: 40.294827s, do: back, region: ap}
  - {at: 42.905505s, do: outage, region: ap}
  - {at: 44.434576s, do: back, region: ap}
  - {at: 17.803392s, do: outage, region: ap}
  - {at: 37.803392s, do: back, region: ap}
  - {at: 17.677499s, do: outage, region: eu}
  - {at: 37.677499s, do: back, region: eu}
heal: 48s
final: []
