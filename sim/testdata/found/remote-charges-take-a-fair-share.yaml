name: "random world"
about: "Liveness: remote charges take a part of another region's fair share of an exceeded limit"
seed: 181500175
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 1ms, loss: 0.163719497477698, duplicate: 0.23940974619443695}
log: {commit: 1ms, jitter: 1ms, lost: 0.07234897958244331}
faults: {partitions: 5s, edits: 5s, limits: 3s}
company: true
features:
  - "a company"
  - "anchors"
  - "changes of unit"
  - "clients that give up or crash"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "imported balances"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure: deny"
  - "overrides"
  - "own rates"
  - "partitions"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "repeated messages"
  - "resets of customers"
  - "restores of a backup"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "temporary limits"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: us, key: "guest=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.4, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.4, burst: 4}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, burst: 20}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 3.637084479978734}
  - {region: ap, key: "guest=bob", steady: 4.452816589735171}
  - {region: eu, key: "client=ann", steady: 15.129036834129428}
  - {region: eu, key: "guest=bob", steady: 19.04039899108534}
  - {region: us, key: "client=ann", steady: 0.05723943044497748}
  - {region: us, key: "guest=bob", steady: 24.55741670205489}
