# generated from seed 869001541 at commit 29c2beb99e99
name: "random world"
about: "the check of an agent's part missed a refund in memory, from a settlement whose reply was lost"
seed: 869001541
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 80ms, loss: 0.29486177880174314, late: 0.02453888919740196, held: 0.382709174407182}
log: {commit: 5ms, jitter: 40ms}
faults: {partitions: 5s, resets: 10s, lost_replies: 0.08728307929905621, steps: 15s}
prefetch: true
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "agents that stop as planned"
  - "anchors"
  - "callers who send in a row"
  - "clocks that are set"
  - "customers at half of their limits"
  - "customers with several accounts"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of what a meter counts"
  - "failovers to complete replicas"
  - "failovers to lagging replicas"
  - "holds of a few seconds"
  - "imported balances"
  - "late messages"
  - "local-first tariffs"
  - "lost messages"
  - "lost replies of stores"
  - "on_store_failure: local"
  - "partitions"
  - "prefetching"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "resets of rates"
  - "resets that are removed"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 47s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.2857142857142857], [1s, 0.2857142857142857], [1s, 42.857142857142854], [3s, 42.857142857142854]], every: 3s, cost: [1, 2], in_a_row: 7, pause: 400µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.25], [1s, 0.25], [1s, 37.5], [3s, 37.5]], every: 3s, cost: [1, 2], in_a_row: 8, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.5], [1s, 0.5], [1s, 75], [3s, 75]], every: 3s, in_a_row: 4, pause: 100µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.6666666666666666], [1s, 0.6666666666666666], [1s, 100], [3s, 100]], every: 3s, in_a_row: 3, pause: 100µs}
  - {region: us, key: "client=ann", points: [[0s, 0.14285714285714285], [1s, 0.14285714285714285], [1s, 21.428571428571427], [3s, 21.428571428571427]], every: 3s, in_a_row: 14, pause: 1.6ms}
  - {region: us, key: "client=bob", points: [[0s, 0.6666666666666666], [1s, 0.6666666666666666], [1s, 100], [3s, 100]], every: 3s, in_a_row: 3, pause: 200µs}
  - {region: sa, key: "client=ann", points: [[0s, 0.4], [1s, 0.4], [1s, 60], [3s, 60]], every: 3s, cost: [1, 2], in_a_row: 5, pause: 400µs}
  - {region: sa, key: "client=bob", points: [[0s, 0.11764705882352941], [1s, 0.11764705882352941], [1s, 17.647058823529413], [3s, 17.647058823529413]], every: 3s, in_a_row: 17, pause: 1.6ms}
heal: 42s
final:
  - {region: eu, key: "client=ann", steady: 100}
  - {region: eu, key: "client=bob", steady: 33.333333333333336}
  - {region: sa, key: "client=bob", steady: 33.333333333333336}
  - {region: ap, key: "client=bob", steady: 33.333333333333336}
