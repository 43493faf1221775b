name: "random world"
about: "refunds beyond the bucket hid a region's demand for a minute"
seed: 85202454
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0, weights: {ap: 4, eu: 1}, cold_start_wait: 0s, burst: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 1ms, jitter: 80ms, loss: 0.008384266488407002, duplicate: 0.17956045357769676, held: 0.2755225747589555}
log: {jitter: 40ms, lost: 0.18995938328884188}
faults: {lost_replies: 0.010607171054129373, nonsense: 1}
prefetch: true
company: true
features:
  - "a company"
  - "anchors"
  - "callers with deadlines"
  - "changes of plan"
  - "cold_start_wait"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "erasures"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: local_full"
  - "own rates"
  - "planners that talk nonsense"
  - "prefetching"
  - "refunds of rates"
  - "removed records"
  - "removed regions"
  - "renewals"
  - "repeated messages"
  - "rushes during a rename"
  - "steady demand after the healing"
  - "top-ups"
  - "top-ups that are taken back"
  - "weights in a rule"
wake_after: 35s
deadline: 200ms
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 10], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 10], afterwards: refund}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 21.668778254775354}
  - {region: ap, key: "client=bob", steady: 8.36657843904125}
  - {region: eu, key: "client=ann", steady: 75.51672874111209}
  - {region: eu, key: "client=bob", steady: 97.14155593992808}
