name: "random world"
about: "After a long outage, the agent charged a sliding window with its whole part as of the recovery, although the client had used half of it. The tally of the next outage then began from an empty window, and ran out."
seed: 872001476
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 80ms}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 0.5}
features:
  - "a single region"
  - "an outage of minutes"
  - "callers who send in a row"
  - "customers who share a limit"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "sliding windows"
  - "steady customers through outages"
  - "store outages"
wake_after: 35s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.1111111111111111], [15s, 0.1111111111111111], [15s, 2.7777777777777777], [17s, 2.7777777777777777]], every: 17s, cost: [1, 3], in_a_row: 18, pause: 6.4ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.18181818181818182], [15s, 0.18181818181818182], [15s, 4.545454545454546], [17s, 4.545454545454546]], every: 17s, in_a_row: 11, pause: 800µs}
events:
  - {at: 2.525679s, do: outage, region: ap}
  - {at: 2m2.525679s, do: back, region: ap}
