name: "random world"
about: "an export shows an empty period as closed before the books close it, which they then do under cluster version 15"
seed: 916750938
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 28, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.19104822409844918, late: 0.0247466741670503, held: 0.7898281157778488}
log: {commit: 1ms, jitter: 1ms, lost: 0.1052730086016547, unknown: 0.15600646985775837}
faults: {loyal: 0.3346076272759121, partitions: 5s, resets: 20s, outages: 10s, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "an older cluster version that is upgraded"
  - "anchors"
  - "budgets"
  - "callers who send in a row"
  - "changes of plan"
  - "clients that give up or crash"
  - "crowds that share a rate"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "erasures"
  - "fixed windows"
  - "holds of a few seconds"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure: deny"
  - "partitions"
  - "planners that talk nonsense"
  - "renewals"
  - "repeated messages"
  - "settlement marks that can be lost"
  - "slow stores"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "stores that pause"
wake_after: 35s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.18181818181818182], [5s, 0.18181818181818182], [5s, 4.545454545454546], [7s, 4.545454545454546]], every: 7s, cost: [1, 3], in_a_row: 11, pause: 50µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.10526315789473684], [5s, 0.10526315789473684], [5s, 2.6315789473684212], [7s, 2.6315789473684212]], every: 7s, cost: [1, 15], in_a_row: 19, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.2], [5s, 0.2], [5s, 5], [7s, 5]], every: 7s, cost: [1, 3], in_a_row: 10, pause: 1.6ms}
  - {region: eu, key: "client=bob", points: [[0s, 0.5], [5s, 0.5], [5s, 12.5], [7s, 12.5]], every: 7s, cost: [1, 15], in_a_row: 4, pause: 400µs}
  - {region: us, key: "client=ann", points: [[0s, 0.10526315789473684], [5s, 0.10526315789473684], [5s, 2.6315789473684212], [7s, 2.6315789473684212]], every: 7s, cost: [1, 15], in_a_row: 19, pause: 400µs}
  - {region: us, key: "client=bob", points: [[0s, 0.4], [5s, 0.4], [5s, 10], [7s, 10]], every: 7s, cost: [1, 3], in_a_row: 5, pause: 200µs}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.0953111851135491}
  - {region: ap, key: "client=bob", steady: 0.15337510152210856}
  - {region: eu, key: "client=ann", steady: 0.1647702181838727}
  - {region: eu, key: "client=bob", steady: 0.031180221445812395}
  - {region: us, key: "client=ann", steady: 0.005551335038884349}
  - {region: us, key: "client=bob", steady: 0.09763938811522245}
