name: "random world"
about: "after an outage and a rename, agents admitted from memory although the store answered, which the company took for the store's admissions"
seed: 252002181
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 30/minute}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 2, agents: 2}
network: {jitter: 80ms, loss: 0.021420534823298174, late: 0.05966287360574455}
log: {commit: 1ms, jitter: 300ms, lost: 0.11580461229579711}
faults: {elections: 3s, loyal: 0.025192911041667765}
prefetch: true
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "callers who send in a row"
  - "clients that give up or crash"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "elections"
  - "erasures"
  - "idle regions"
  - "late messages"
  - "local-first tariffs"
  - "lost messages"
  - "lost proposals"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "overrides"
  - "prefetching"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "stalls of stores with two agents"
  - "stores that pause"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.3333333333333333], [1s, 0.3333333333333333], [1s, 50], [1.5s, 50]], every: 1.5s, in_a_row: 6, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.4], [1s, 0.4], [1s, 60], [1.5s, 60]], every: 1.5s, cost: [1, 2], in_a_row: 5, pause: 400µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.1], [1s, 0.1], [1s, 15], [1.5s, 15]], every: 1.5s, in_a_row: 20, pause: 400µs}
  - {region: us, key: "client=ann", points: [[0s, 0.15384615384615385], [1s, 0.15384615384615385], [1s, 23.076923076923077], [1.5s, 23.076923076923077]], every: 1.5s, in_a_row: 13, pause: 50µs}
  - {region: us, key: "client=bob", points: [[0s, 0.2], [1s, 0.2], [1s, 30], [1.5s, 30]], every: 1.5s, in_a_row: 10, pause: 200µs}
  - {region: sa, key: "client=ann", points: [[0s, 0.18181818181818182], [1s, 0.18181818181818182], [1s, 27.272727272727273], [1.5s, 27.272727272727273]], every: 1.5s, cost: [1, 2], in_a_row: 11, pause: 3.2ms}
  - {region: sa, key: "client=bob", points: [[0s, 0.16666666666666666], [1s, 0.16666666666666666], [1s, 25], [1.5s, 25]], every: 1.5s, cost: [1, 2], in_a_row: 12, pause: 3.2ms}
heal: 48s
final: []
