name: "random world"
about: "at 1.5 times a limit of 40 a second in 14 regions, the pool paid first come, first served, so heavy regions lacked a third of their fair shares"
seed: 875000466
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 213, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 40/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 71/day}
  - {domain: api, descriptor: {user: eve}, override: 142/day, name: "user=eve-9"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 9}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 1, agents: 1}
  - {name: af, weight: 2, agents: 1}
  - {name: au, weight: 2, agents: 1}
  - {name: br, weight: 2, agents: 1}
  - {name: ca, weight: 2, agents: 1}
  - {name: de, weight: 3, agents: 1}
  - {name: fr, weight: 3, agents: 1}
  - {name: id, weight: 3, agents: 1}
  - {name: in, weight: 2, agents: 1}
  - {name: jp, weight: 1, agents: 1}
  - {name: kr, weight: 3, agents: 1}
network: {delay: 20ms, duplicate: 0.18268513246336718}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 1}
explore: true
features:
  - "budgets"
  - "callers who send in a row"
  - "costs: before and after"
  - "crowds that share a rate"
  - "customers who move"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "failovers to complete replicas"
  - "many regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "refunds of budgets"
  - "repeated messages"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "stores that fail together"
  - "up to twelve agents in a region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.2857142857142857], [5s, 0.2857142857142857], [5s, 7.142857142857143], [5.5s, 7.142857142857143]], every: 5.5s, cost: [1, 3], in_a_row: 7, pause: 50µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.10526315789473684], [5s, 0.10526315789473684], [5s, 2.6315789473684212], [5.5s, 2.6315789473684212]], every: 5.5s, in_a_row: 19, pause: 6.4ms}
  - {region: eu, key: "client=ann", points: [[0s, 0.14285714285714285], [5s, 0.14285714285714285], [5s, 3.5714285714285716], [5.5s, 3.5714285714285716]], every: 5.5s, cost: [1, 15], in_a_row: 14, pause: 400µs}
  - {region: eu, key: "client=bob", points: [[0s, 1], [5s, 1], [5s, 25], [5.5s, 25]], every: 5.5s, cost: [1, 3], in_a_row: 2, pause: 6.4ms}
  - {region: us, key: "client=ann", points: [[0s, 0.13333333333333333], [5s, 0.13333333333333333], [5s, 3.3333333333333335], [5.5s, 3.3333333333333335]], every: 5.5s, cost: [1, 15], in_a_row: 15, pause: 6.4ms}
  - {region: us, key: "client=bob", points: [[0s, 0.25], [5s, 0.25], [5s, 6.25], [5.5s, 6.25]], every: 5.5s, cost: [1, 15], in_a_row: 8, pause: 800µs}
  - {region: sa, key: "client=ann", points: [[0s, 0.2222222222222222], [5s, 0.2222222222222222], [5s, 5.555555555555555], [5.5s, 5.555555555555555]], every: 5.5s, cost: [1, 3], in_a_row: 9, pause: 800µs}
  - {region: sa, key: "client=bob", points: [[0s, 0.11764705882352941], [5s, 0.11764705882352941], [5s, 2.9411764705882355], [5.5s, 2.9411764705882355]], every: 5.5s, in_a_row: 17, pause: 6.4ms}
  - {region: af, key: "client=ann", points: [[0s, 0.15384615384615385], [5s, 0.15384615384615385], [5s, 3.8461538461538463], [5.5s, 3.8461538461538463]], every: 5.5s, in_a_row: 13, pause: 6.4ms}
  - {region: af, key: "client=bob", points: [[0s, 0.5], [5s, 0.5], [5s, 12.5], [5.5s, 12.5]], every: 5.5s, cost: [1, 15], in_a_row: 4, pause: 200µs}
  - {region: au, key: "client=ann", points: [[0s, 0.5], [5s, 0.5], [5s, 12.5], [5.5s, 12.5]], every: 5.5s, in_a_row: 4, pause: 100µs}
  - {region: au, key: "client=bob", points: [[0s, 0.10526315789473684], [5s, 0.10526315789473684], [5s, 2.6315789473684212], [5.5s, 2.6315789473684212]], every: 5.5s, in_a_row: 19, pause: 100µs}
  - {region: br, key: "client=ann", points: [[0s, 1], [5s, 1], [5s, 25], [5.5s, 25]], every: 5.5s, in_a_row: 2, pause: 50µs}
  - {region: br, key: "client=bob", points: [[0s, 0.18181818181818182], [5s, 0.18181818181818182], [5s, 4.545454545454546], [5.5s, 4.545454545454546]], every: 5.5s, in_a_row: 11, pause: 6.4ms}
  - {region: ca, key: "client=ann", points: [[0s, 0.25], [5s, 0.25], [5s, 6.25], [5.5s, 6.25]], every: 5.5s, cost: [1, 3], in_a_row: 8, pause: 800µs}
  - {region: ca, key: "client=bob", points: [[0s, 0.2222222222222222], [5s, 0.2222222222222222], [5s, 5.555555555555555], [5.5s, 5.555555555555555]], every: 5.5s, cost: [1, 15], in_a_row: 9, pause: 100µs}
  - {region: de, key: "client=ann", points: [[0s, 0.14285714285714285], [5s, 0.14285714285714285], [5s, 3.5714285714285716], [5.5s, 3.5714285714285716]], every: 5.5s, cost: [1, 3], in_a_row: 14, pause: 6.4ms}
  - {region: de, key: "client=bob", points: [[0s, 0.6666666666666666], [5s, 0.6666666666666666], [5s, 16.666666666666668], [5.5s, 16.666666666666668]], every: 5.5s, cost: [1, 15], in_a_row: 3, pause: 6.4ms}
  - {region: fr, key: "client=ann", points: [[0s, 0.3333333333333333], [5s, 0.3333333333333333], [5s, 8.333333333333334], [5.5s, 8.333333333333334]], every: 5.5s, in_a_row: 6, pause: 3.2ms}
  - {region: fr, key: "client=bob", points: [[0s, 0.13333333333333333], [5s, 0.13333333333333333], [5s, 3.3333333333333335], [5.5s, 3.3333333333333335]], every: 5.5s, cost: [1, 3], in_a_row: 15, pause: 200µs}
  - {region: id, key: "client=ann", points: [[0s, 0.2], [5s, 0.2], [5s, 5], [5.5s, 5]], every: 5.5s, in_a_row: 10, pause: 800µs}
  - {region: id, key: "client=bob", points: [[0s, 0.6666666666666666], [5s, 0.6666666666666666], [5s, 16.666666666666668], [5.5s, 16.666666666666668]], every: 5.5s, cost: [1, 3], in_a_row: 3, pause: 1.6ms}
  - {region: in, key: "client=ann", points: [[0s, 0.14285714285714285], [5s, 0.14285714285714285], [5s, 3.5714285714285716], [5.5s, 3.5714285714285716]], every: 5.5s, cost: [1, 15], in_a_row: 14, pause: 400µs}
  - {region: in, key: "client=bob", points: [[0s, 0.4], [5s, 0.4], [5s, 10], [5.5s, 10]], every: 5.5s, cost: [1, 15], in_a_row: 5, pause: 200µs}
  - {region: jp, key: "client=ann", points: [[0s, 0.11764705882352941], [5s, 0.11764705882352941], [5s, 2.9411764705882355], [5.5s, 2.9411764705882355]], every: 5.5s, cost: [1, 15], in_a_row: 17, pause: 800µs}
  - {region: jp, key: "client=bob", points: [[0s, 0.18181818181818182], [5s, 0.18181818181818182], [5s, 4.545454545454546], [5.5s, 4.545454545454546]], every: 5.5s, cost: [1, 3], in_a_row: 11, pause: 400µs}
  - {region: kr, key: "client=ann", points: [[0s, 1], [5s, 1], [5s, 25], [5.5s, 25]], every: 5.5s, in_a_row: 2, pause: 3.2ms}
  - {region: kr, key: "client=bob", points: [[0s, 0.13333333333333333], [5s, 0.13333333333333333], [5s, 3.3333333333333335], [5.5s, 3.3333333333333335]], every: 5.5s, cost: [1, 15], in_a_row: 15, pause: 3.2ms}
events:
  - {at: 3.983315s, do: outage, region: ap}
  - {at: 23.983315s, do: back, region: ap}
  - {at: 3.891701s, do: outage, region: eu}
  - {at: 23.891701s, do: back, region: eu}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.0456623428333609}
  - {region: ap, key: "client=bob", steady: 5.048472886294699}
  - {region: eu, key: "client=ann", steady: 2.5733267967423634}
  - {region: eu, key: "client=bob", steady: 6.374777959126291}
  - {region: us, key: "client=ann", steady: 3.743910362835682}
  - {region: us, key: "client=bob", steady: 3.4686871478397894}
  - {region: sa, key: "client=ann", steady: 4.424300518492075}
  - {region: sa, key: "client=bob", steady: 2.6253191660825106}
  - {region: af, key: "client=ann", steady: 6.252079209694213}
  - {region: af, key: "client=bob", steady: 0.22962567881350626}
  - {region: au, key: "client=ann", steady: 3.7806223637222534}
  - {region: au, key: "client=bob", steady: 5.494108470374853}
  - {region: br, key: "client=ann", steady: 4.878484787954731}
  - {region: br, key: "client=bob", steady: 5.706352458180131}
  - {region: ca, key: "client=ann", steady: 0.6595507103303291}
  - {region: ca, key: "client=bob", steady: 5.182819790078013}
  - {region: de, key: "client=ann", steady: 1.604217432469894}
  - {region: de, key: "client=bob", steady: 6.326570573659166}
  - {region: fr, key: "client=ann", steady: 1.4354396341774187}
  - {region: fr, key: "client=bob", steady: 3.711735340648449}
  - {region: id, key: "client=ann", steady: 4.702223012725549}
  - {region: id, key: "client=bob", steady: 0.9584978805043205}
  - {region: in, key: "client=ann", steady: 2.766272148184635}
  - {region: in, key: "client=bob", steady: 1.109884348015485}
  - {region: jp, key: "client=ann", steady: 2.2708282367864}
  - {region: jp, key: "client=bob", steady: 7.96503727864125}
  - {region: kr, key: "client=ann", steady: 0.7556633430735431}
  - {region: kr, key: "client=bob", steady: 4.353400520886563}
