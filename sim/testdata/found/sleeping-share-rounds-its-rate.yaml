name: "random world"
about: "after a change of unit, a sleeping share rounded its rate up by a millionth of a token a second"
seed: 355002183
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: allow, burst: 20}}, {name: second, unit: second, requests_per_unit: 20}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 2, agents: 1}
  - {name: af, weight: 2, agents: 1}
  - {name: au, weight: 1, agents: 1}
network: {delay: 1ms, late: 0.09784395131718837, held: 0.0289376265798712}
log: {commit: 1ms, jitter: 1ms, unknown: 0.0884587353898295}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.3338754786920921, partitions: 5s, lost_replies: 0.0014758378955710306, kills: 10s, edits: 5s, limits: 3s}
prefetch: true
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "changes of unit"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "erasures"
  - "imported balances"
  - "killed agents"
  - "late messages"
  - "lost proposals"
  - "lost replies of stores"
  - "many regions"
  - "merged accounts"
  - "on_store_failure: allow"
  - "own rates"
  - "partitions"
  - "prefetching"
  - "rates that are removed and come back"
  - "refunds of rates"
  - "refunds without a reservation"
  - "removed records"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "small limits in several regions"
  - "temporary limits"
  - "two small limits in a rule"
wake_after: 35s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s, afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s, afterwards: refund}
  - {region: us, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: us, key: "client=bob", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s, afterwards: refund}
  - {region: sa, key: "client=ann", points: [[0s, 0.33333333333333337], [10s, 0.33333333333333337], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: sa, key: "client=bob", points: [[0s, 0.33333333333333337], [10s, 0.33333333333333337], [10s, 80], [10.25s, 80]], every: 10.25s, afterwards: refund}
  - {region: af, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: af, key: "client=bob", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s, afterwards: refund}
  - {region: au, key: "client=ann", points: [[0s, 1.6666666666666667], [10s, 1.6666666666666667], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: au, key: "client=bob", points: [[0s, 0.33333333333333337], [10s, 0.33333333333333337], [10s, 80], [10.25s, 80]], every: 10.25s, cost: [1, 3], afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.1, burst: 20}}, {name: second, unit: second, requests_per_unit: 20}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.6, burst: 20}}, {name: second, unit: second, requests_per_unit: 20}]}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.9, burst: 20}}, {name: second, unit: second, requests_per_unit: 20}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0, burst: 20}}, {name: second, unit: second, requests_per_unit: 20}]}
heal: 48s
final: []
