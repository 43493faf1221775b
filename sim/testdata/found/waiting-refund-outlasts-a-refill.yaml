# generated from seed 574000694 at commit 1b7b4ee351c6
name: "random world"
about: "the reference bucket took a waiting refund off other charges, and lost the refill that the books gave to those"
seed: 574000694
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.9, weights: {ap: 1, eu: 5}, burst: 600, on_cold_start: admit}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 20/hour}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {jitter: 80ms, loss: 0.013051259948815936, duplicate: 0.003921352938186617, late: 0.03478932790655744}
log: {jitter: 1ms}
faults: {elections: 3s, resets: 20s, edits: 5s, limits: 3s}
prefetch: true
explore: true
features:
  - "a store that flaps"
  - "budgets"
  - "callers who send in a row"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "edits of rules and weights"
  - "elections"
  - "idle regions"
  - "late messages"
  - "lost messages"
  - "lowered rates"
  - "on_cold_start: admit"
  - "on_store_failure: allow"
  - "overrides"
  - "planners that wish at random"
  - "prefetching"
  - "raised rates"
  - "refunds of budgets"
  - "repeated messages"
  - "steady demand after the healing"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "weights in a rule"
settle: 0s
duration: 1m48s
load:
  - {region: eu, key: "guest=bob", points: [[0s, 0.1], [5s, 0.1], [5s, 15], [5.5s, 15]], every: 5.5s, in_a_row: 20, pause: 100µs}
  - {region: us, key: "client=ann", points: [[0s, 0.5], [5s, 0.5], [5s, 75], [5.5s, 75]], every: 5.5s, cost: [1, 2], in_a_row: 4, pause: 100µs}
  - {region: sa, key: "guest=bob", points: [[0s, 0.4], [5s, 0.4], [5s, 60], [5.5s, 60]], every: 5.5s, in_a_row: 5, pause: 50µs}
events:
  - {at: 5.153343s, do: outage, region: ap}
  - {at: 15.014021s, do: back, region: ap}
  - {at: 16.823363s, do: outage, region: ap}
  - {at: 24.675515s, do: back, region: ap}
  - {at: 26.585081s, do: outage, region: ap}
  - {at: 35.090162s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.1, weights: {ap: 1, eu: 5}, burst: 600, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 22, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0, weights: {ap: 1, eu: 5}, burst: 600, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 135, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 231, quota: {algorithm: token_bucket, standing_share: 0.8, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.9, weights: {ap: 1, eu: 5}, burst: 600, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: token_bucket, standing_share: 0.7, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.5, weights: {ap: 1, eu: 5}, burst: 600, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: token_bucket, standing_share: 0.4, on_store_failure: local}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 525.973625342365}
  - {region: ap, key: "guest=bob", steady: 206.86618670908956}
  - {region: sa, key: "client=ann", steady: 702.11114875197}
