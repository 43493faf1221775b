name: "random world"
about: "each copy of a sync debited the tally, which built up a debt while the store worked, and did not refill in the next outage"
seed: 683410495
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, burst: 10}}, {name: second, unit: second, requests_per_unit: 10}]}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 100/second}
regions:
  - {name: ap, weight: 3, agents: 4}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {jitter: 20ms, duplicate: 0.19960805240044135}
log: {commit: 5ms}
faults: {outages: 10s, lost_replies: 0.04484783788634436, nonsense: 0.1}
prefetch: true
features:
  - "a store that flaps"
  - "an outage of minutes"
  - "callers who send in a row"
  - "callers with deadlines"
  - "customers who move"
  - "customers who share a limit"
  - "failovers to complete replicas"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "planners that talk nonsense"
  - "prefetching"
  - "refunds of rates"
  - "repeated messages"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
  - "two small limits in a rule"
  - "up to twelve agents in a region"
deadline: 20ms
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.017543859649122806], [10s, 0.017543859649122806], [10s, 2.1052631578947367], [10.25s, 2.1052631578947367]], every: 10.25s, in_a_row: 19, pause: 3.2ms}
  - {region: ap, key: "guest=bob", points: [[0s, 0.16666666666666669], [10s, 0.16666666666666669], [10s, 20], [10.25s, 20]], every: 10.25s, afterwards: refund, in_a_row: 2, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.11904761904761905], [10s, 0.11904761904761905], [10s, 2.857142857142857], [10.25s, 2.857142857142857]], every: 10.25s, in_a_row: 14, pause: 6.4ms}
  - {region: eu, key: "guest=bob", points: [[0s, 0.1388888888888889], [10s, 0.1388888888888889], [10s, 3.3333333333333335], [10.25s, 3.3333333333333335]], every: 10.25s, afterwards: refund, in_a_row: 12, pause: 50µs}
  - {region: us, key: "client=ann", points: [[0s, 0.5], [10s, 0.5], [10s, 4], [10.25s, 4]], every: 10.25s, in_a_row: 10, pause: 200µs}
  - {region: us, key: "guest=bob", points: [[0s, 0.3125], [10s, 0.3125], [10s, 2.5], [10.25s, 2.5]], every: 10.25s, afterwards: refund, in_a_row: 16, pause: 800µs}
events:
  - {at: 4.716499s, do: outage, region: ap}
  - {at: 6.241661s, do: back, region: ap}
  - {at: 6.486843s, do: outage, region: ap}
  - {at: 8.291153s, do: back, region: ap}
  - {at: 8.492888s, do: outage, region: ap}
  - {at: 10.068973s, do: back, region: ap}
  - {at: 10.297876s, do: outage, region: ap}
  - {at: 11.96117s, do: back, region: ap}
  - {at: 12.185058s, do: outage, region: ap}
  - {at: 13.772459s, do: back, region: ap}
  - {at: 13.987071s, do: outage, region: ap}
  - {at: 15.66785s, do: back, region: ap}
  - {at: 15.819917s, do: outage, region: ap}
  - {at: 17.676045s, do: back, region: ap}
  - {at: 17.907176s, do: outage, region: ap}
  - {at: 19.388399s, do: back, region: ap}
  - {at: 19.583886s, do: outage, region: ap}
  - {at: 21.039679s, do: back, region: ap}
  - {at: 21.235182s, do: outage, region: ap}
  - {at: 22.474995s, do: back, region: ap}
  - {at: 22.690262s, do: outage, region: ap}
  - {at: 24.351693s, do: back, region: ap}
  - {at: 24.580089s, do: outage, region: ap}
  - {at: 26.272525s, do: back, region: ap}
  - {at: 26.438224s, do: outage, region: ap}
  - {at: 27.637953s, do: back, region: ap}
  - {at: 27.842481s, do: outage, region: ap}
  - {at: 29.25161s, do: back, region: ap}
  - {at: 29.420775s, do: outage, region: ap}
  - {at: 31.288117s, do: back, region: ap}
  - {at: 31.475077s, do: outage, region: ap}
  - {at: 33.24549s, do: back, region: ap}
  - {at: 33.485458s, do: outage, region: ap}
  - {at: 34.725921s, do: back, region: ap}
  - {at: 34.917867s, do: outage, region: ap}
  - {at: 36.383341s, do: back, region: ap}
  - {at: 36.569552s, do: outage, region: ap}
  - {at: 38.408787s, do: back, region: ap}
  - {at: 38.611473s, do: outage, region: ap}
  - {at: 39.881892s, do: back, region: ap}
  - {at: 40.081584s, do: outage, region: ap}
  - {at: 41.604754s, do: back, region: ap}
  - {at: 41.768441s, do: outage, region: ap}
  - {at: 43.336069s, do: back, region: ap}
  - {at: 43.578303s, do: outage, region: ap}
  - {at: 44.987504s, do: back, region: ap}
  - {at: 3.471699s, do: outage, region: ap}
  - {at: 2m3.471699s, do: back, region: ap}
