name: "random world"
about: "a costly call lost its room again and again, while it waited silently behind a cheap one"
seed: 2005080
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: token_bucket, standing_share: 0.3, cold_start_wait: 0s, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 1ms, jitter: 80ms, loss: 0.09782443088206123, late: 0.0029004581779847084, held: 0.7922432799428475}
log: {commit: 1ms, unknown: 0.049601658194930925}
clocks: {drift_ppm: 4900}
faults: {elections: 2h0m0s, loyal: 0.09971570936234464, partitions: 20m0s, lost_replies: 0.030316168939078004, edits: 2h0m0s, limits: 10m0s, nonsense: 0.004422882889442}
features:
  - "callers with deadlines"
  - "changes of algorithm"
  - "changes of unit"
  - "cold_start_wait"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "hours instead of a minute"
  - "idle regions"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "overrides"
  - "own rates"
  - "partitions"
  - "planners that talk nonsense"
  - "slow stores"
  - "steady demand after the healing"
  - "temporary limits"
  - "waiting callers"
deadline: 20ms
settle: 0s
duration: 4h0m0s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m2s, 8]], every: 17m2s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m2s, 8]], every: 17m2s}
events:
  - {at: 10m54.000183s, do: cut, region: eu}
  - {at: 30m26.728128s, do: mend, region: eu}
  - {at: 26m42.818018s, do: cut, region: us}
  - {at: 46m42.36937s, do: mend, region: us}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 100, quota: {algorithm: token_bucket, standing_share: 0.2, cold_start_wait: 0s, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 4, requests_per_unit: 100, quota: {algorithm: sliding_window_log, standing_share: 0.9, cold_start_wait: 0s}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: token_bucket, standing_share: 0.6, cold_start_wait: 0s, burst: 4}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: token_bucket, standing_share: 0.2, cold_start_wait: 0s, burst: 40}}}
heal: 1h0m0s
final:
  - {region: ap, key: "client=bob", steady: 0.004043612947649551}
  - {region: eu, key: "client=ann", steady: 0.004843504734186416}
  - {region: eu, key: "client=bob", steady: 0.00764334571257972}
  - {region: us, key: "client=ann", steady: 0.010621799151151492}
