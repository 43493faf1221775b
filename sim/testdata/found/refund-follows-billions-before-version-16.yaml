# generated from seed 852000870 at commit 1939207b
name: "random world"
about: "an abandoned call was refunded after 9 billion of later usage, while the cluster was at version 15; the refund stayed unplaced"
seed: 852000870
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, on_store_failure: allow, standing_share: 0, on_disconnect: hold, burst: 40, shape: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 3, agents: 1}
network: {delay: 75ms, jitter: 400ms, duplicate: 0.07305563301569694, late: 0.05699153720247568}
log: {lost: 0.10132659323497861}
faults: {elections: 30s, partitions: 15s, lost_replies: 0.07493563811738768, edits: 5s}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "an older cluster version that is upgraded"
  - "clients that give up or crash"
  - "costs of billions"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits of what a meter counts"
  - "elections"
  - "erasures"
  - "holds of a few seconds"
  - "imported balances"
  - "late messages"
  - "leaky buckets"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_disconnect: hold"
  - "on_store_failure: allow"
  - "partitions"
  - "planners that wish at random for customers"
  - "prepaid budgets"
  - "rates that are removed and come back"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements of rates"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "slow stores"
  - "stores that pause"
  - "top-ups"
  - "waiting callers"
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: settle}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: settle}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: leaky_bucket, on_store_failure: allow, standing_share: 0.7, on_disconnect: hold, burst: 4, shape: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: leaky_bucket, on_store_failure: allow, standing_share: 0.9, on_disconnect: hold, burst: 20, shape: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: leaky_bucket, on_store_failure: allow, standing_share: 0.3, on_disconnect: hold, burst: 20, shape: true}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, on_store_failure: allow, standing_share: 0.3, on_disconnect: hold, burst: 40, shape: true}}}
heal: 48s
final: []
