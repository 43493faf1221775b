name: "random world"
about: "under a leader whose wall clock was far ahead, the books ran away with its fast monotonic clock"
seed: 77101480
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 59, quota: {algorithm: token_bucket, standing_share: 0.9, on_store_failure: deny}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 1ms, jitter: 1.5s, duplicate: 0.035598720740587945, late: 0.013794381808641872, held: 0.16660267655934513}
log: {commit: 5ms, lost: 0.007888060479804926}
clocks: {drift_ppm: 4900}
faults: {partitions: 20m0s, outages: 2h0m0s, frozen: 0.5, lost_replies: 0.06293844955636445, kills: 1h0m0s, edits: 2h0m0s, nonsense: 0.009518911948331708}
prefetch: true
explore: true
features:
  - "budgets"
  - "changes of enforcement"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "fixed windows"
  - "frozen clocks"
  - "hours instead of a minute"
  - "killed agents"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "prefetching"
  - "repeated messages"
  - "store outages"
settle: 0s
duration: 11h0m1s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m2s, 8]], every: 17m2s}
  - {region: ap, key: "client=bob", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m2s, 8]], every: 17m2s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m2s, 8]], every: 17m2s}
  - {region: eu, key: "client=bob", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m2s, 8]], every: 17m2s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, enforcement: strict, on_store_failure: local, standing_share: 0.5}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 59, quota: {algorithm: token_bucket, standing_share: 0, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 5, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 59, quota: {algorithm: token_bucket, standing_share: 0.2, on_store_failure: deny}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: fixed_window, enforcement: strict, on_store_failure: local, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 59, quota: {algorithm: token_bucket, standing_share: 1, on_store_failure: deny}}}
heal: 11h0m0s
final: []
