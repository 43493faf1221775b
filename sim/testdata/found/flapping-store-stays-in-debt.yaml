# generated from seed 410002476 at commit ad3df4e1a5fa
name: "random world"
about: "a flapping store was charged for refill that it had wasted, and denied a steady customer whenever it was back"
seed: 410002476
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, weights: {ap: 4, eu: 1}, burst: 20}}, {name: second, unit: second, requests_per_unit: 20}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 194, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 194, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 194, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {user: eve}, override: 194/day}
  - {domain: api, descriptor: {user: eve}, override: 388/day, name: "user=eve-7"}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 20ms, jitter: 2ms, duplicate: 0.07584691075362217}
log: {jitter: 1ms}
faults: {outages: 10s, nonsense: 0.05}
prefetch: true
explore: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "an outage of minutes"
  - "budgets"
  - "costs: before and after"
  - "custom limits of budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "idle regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prefetching"
  - "probes of budgets"
  - "repeated messages"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "two small limits in a rule"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 2m49s
load:
  - {region: ap, key: "client=bob", points: [[0s, 0.6666666666666667], [10s, 0.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: eu, key: "client=ann", points: [[0s, 10], [10s, 10], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.6666666666666667], [10s, 0.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3]}
events:
  - {at: 5.685228s, do: outage, region: ap}
  - {at: 9.275618s, do: back, region: ap}
  - {at: 9.441919s, do: outage, region: ap}
  - {at: 11.902982s, do: back, region: ap}
  - {at: 12.071506s, do: outage, region: ap}
  - {at: 14.795266s, do: back, region: ap}
  - {at: 14.94714s, do: outage, region: ap}
  - {at: 17.390357s, do: back, region: ap}
  - {at: 17.593214s, do: outage, region: ap}
  - {at: 20.126456s, do: back, region: ap}
  - {at: 20.36922s, do: outage, region: ap}
  - {at: 23.025439s, do: back, region: ap}
  - {at: 23.271954s, do: outage, region: ap}
  - {at: 26.879641s, do: back, region: ap}
  - {at: 27.054012s, do: outage, region: ap}
  - {at: 30.465911s, do: back, region: ap}
  - {at: 30.701444s, do: outage, region: ap}
  - {at: 33.055883s, do: back, region: ap}
  - {at: 33.232896s, do: outage, region: ap}
  - {at: 35.510059s, do: back, region: ap}
  - {at: 35.701244s, do: outage, region: ap}
  - {at: 38.025002s, do: back, region: ap}
  - {at: 38.249112s, do: outage, region: ap}
  - {at: 41.905324s, do: back, region: ap}
  - {at: 4.421102s, do: outage, region: ap}
  - {at: 2m4.421102s, do: back, region: ap}
heal: 2m48s
final: []
