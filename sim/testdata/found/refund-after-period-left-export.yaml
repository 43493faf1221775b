name: "random world"
about: "a refund without a reservation came when the period of its charge had left the export"
seed: 2004099
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.9}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {jitter: 80ms, loss: 0.25409682061734934, duplicate: 0.2404567261500542, late: 0.024219130633893318, held: 0.4116365196994327}
log: {lost: 0.18691408587679345, unknown: 0.0663429417890569}
faults: {elections: 8s, loyal: 0.4379497722128515, partitions: 5s, outages: 10s, frozen: 0.5}
company: true
features:
  - "a company"
  - "anchors"
  - "callers who send in a row"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "erasures"
  - "frozen clocks"
  - "imported balances"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: local"
  - "partitions"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.1111111111111111], [15s, 0.1111111111111111], [15s, 2.7777777777777777], [15.5s, 2.7777777777777777]], every: 15.5s, cost: [1, 3], in_a_row: 18, pause: 100µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.1], [15s, 0.1], [15s, 2.5], [15.5s, 2.5]], every: 15.5s, cost: [1, 3], in_a_row: 20, pause: 50µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.2857142857142857], [15s, 0.2857142857142857], [15s, 7.142857142857143], [15.5s, 7.142857142857143]], every: 15.5s, cost: [1, 15], in_a_row: 7, pause: 100µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.1], [15s, 0.1], [15s, 2.5], [15.5s, 2.5]], every: 15.5s, in_a_row: 20, pause: 1.6ms}
  - {region: us, key: "client=ann", points: [[0s, 0.125], [15s, 0.125], [15s, 3.125], [15.5s, 3.125]], every: 15.5s, cost: [1, 3], in_a_row: 16, pause: 400µs}
  - {region: us, key: "client=bob", points: [[0s, 0.15384615384615385], [15s, 0.15384615384615385], [15s, 3.8461538461538463], [15.5s, 3.8461538461538463]], every: 15.5s, in_a_row: 13, pause: 800µs}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 9.67680652007573}
  - {region: ap, key: "client=bob", steady: 13.975318860860588}
  - {region: eu, key: "client=ann", steady: 7.630342720840362}
  - {region: eu, key: "client=bob", steady: 10.22256341960303}
  - {region: us, key: "client=ann", steady: 2.3244629446082365}
  - {region: us, key: "client=bob", steady: 1.109891319229921}
