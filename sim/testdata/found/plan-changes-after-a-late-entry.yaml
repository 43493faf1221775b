# generated from seed 614800855 at commit b53b131f7bc1
name: "random world"
about: "a late entry had named the smaller plan, so the checker missed the change when a new request chose it"
seed: 614800855
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, enforcement: local_first, on_store_failure: local, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 51, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 2.5s, held: 0.39689098344627827}
log: {unknown: 0.01727592495562611}
faults: {elections: 3s, outages: 10s, lost_replies: 0.02987310398454032, kills: 10s}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "costs: before and after"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "elections"
  - "enforcement: local_first"
  - "killed agents"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: local"
  - "planners that wish at random"
  - "plans with one counter"
  - "probes of budgets"
  - "resets of budgets"
  - "slow stores"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
wake_after: 35s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.3247353453420452}
  - {region: ap, key: "client=bob", steady: 0.07472490877515447}
  - {region: eu, key: "client=ann", steady: 0.0063403856360160216}
  - {region: eu, key: "client=bob", steady: 0.9019956575583516}
  - {region: us, key: "client=ann", steady: 1.821165676673493}
  - {region: us, key: "client=bob", steady: 1.488451823428294}
