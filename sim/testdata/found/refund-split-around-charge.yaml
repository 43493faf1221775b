name: "random world"
about: "one part of a refund was placed before a charge, and the rest after it"
seed: 85200952
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.18422866901060136}
log: {commit: 5ms, unknown: 0.09916191284775425}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.6794204233851369, lost_replies: 0.05908899108906599, steps: 15s, edits: 15s}
company: true
explore: true
features:
  - "a company"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "clocks that are set"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "elections"
  - "erasures"
  - "imported balances"
  - "late costs of budgets"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "merged accounts"
  - "meters"
  - "no faults that lose charges"
  - "on_store_failure: local"
  - "plans with one counter"
  - "raised rates"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "steady demand after the healing"
  - "top-ups"
  - "top-ups that are taken back"
wake_after: 35s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.7, burst: 8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 99, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 216, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 93, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 216, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.8, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.6, burst: 80}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 24, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 72, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, counter: plan}}}]}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 32.60181755569594}
  - {region: ap, key: "client=bob", steady: 17.536324992250073}
  - {region: eu, key: "client=ann", steady: 34.900595284201074}
  - {region: eu, key: "client=bob", steady: 6.967876560076278}
