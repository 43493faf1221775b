name: "random world"
about: "an edit changed the enforcement of an override while a request waited for the store"
seed: 7962
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local_full, burst: 600}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 30/minute}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 1ms, jitter: 2ms, duplicate: 0.0983315751153523, late: 0.09869179632325528, held: 0.022470229903764127}
log: {commit: 1ms, lost: 0.0909151674849747}
faults: {loyal: 0.5093520623780585, partitions: 15s, lost_replies: 0.05425761899471863, edits: 5s, nonsense: 0.5}
prefetch: true
features:
  - "callers who send in a row"
  - "callers with deadlines"
  - "changes of algorithm"
  - "edits of rules and weights"
  - "enforcement: per_region"
  - "late messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: local_full"
  - "overrides"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "rates that are removed and come back"
  - "refunds of rates"
  - "repeated messages"
  - "slow stores"
  - "steady demand after the healing"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.4], [1s, 0.4], [1s, 60], [1.5s, 60]], every: 1.5s, in_a_row: 5, pause: 800µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.5], [1s, 0.5], [1s, 75], [1.5s, 75]], every: 1.5s, cost: [1, 10], afterwards: refund, in_a_row: 4, pause: 50µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.18181818181818182], [1s, 0.18181818181818182], [1s, 27.272727272727273], [1.5s, 27.272727272727273]], every: 1.5s, in_a_row: 11, pause: 50µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.16666666666666666], [1s, 0.16666666666666666], [1s, 25], [1.5s, 25]], every: 1.5s, cost: [1, 10], afterwards: refund, in_a_row: 12, pause: 200µs}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local_full}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local_full, burst: 600}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: local_full}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: local_full}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 225.4862085900351}
  - {region: ap, key: "client=bob", steady: 317.88540982428566}
  - {region: eu, key: "client=ann", steady: 30.96790857488849}
  - {region: eu, key: "client=bob", steady: 404.8471943701467}
