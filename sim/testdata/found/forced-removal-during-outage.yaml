name: "random world"
about: "a region is removed by force during a Redis outage, and the others spend again what its agent has in memory"
seed: 96204520
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0, on_disconnect: hold, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 441, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.02986189252971553}
log: {commit: 1ms, unknown: 0.03368075720109712}
faults: {loyal: 0.75749348371815, partitions: 1h0m0s, resets: 1h0m0s, outages: 2h0m0s, edits: 2h0m0s}
explore: true
features:
  - "budgets"
  - "crowds that share a rate"
  - "days that pass at once"
  - "edits of rules and weights"
  - "hours instead of a minute"
  - "idle regions"
  - "leaders with wrong clocks"
  - "lost proposals"
  - "lowered rates"
  - "on_disconnect: hold"
  - "on_store_failure: local"
  - "own rates"
  - "partitions"
  - "planners that wish at random"
  - "plans with one counter"
  - "probes of budgets"
  - "removed regions"
  - "renamed rates"
  - "repeated messages"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
wake_after: 35s
settle: 0s
duration: 2h1m0s
load:
  - {region: eu, key: "client=bob", points: [[0s, 0], [43m0s, 0], [43m0s, 8], [43m10s, 8]], every: 43m10s}
events:
  - {at: 26m42.475591s, do: cut, region: ap}
  - {at: 31m56.361757s, do: mend, region: ap}
  - {at: 49m7.668637s, do: outage, region: eu}
  - {at: 1h4m32.619985s, do: back, region: eu}
  - {at: 13m56.561753s, do: outage, region: eu}
  - {at: 44m33.145641s, do: back, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.8, on_disconnect: hold, burst: 4}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 14, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 14, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 42, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0, on_disconnect: hold, burst: 40}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 14, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 28, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 14, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 42, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.6, on_disconnect: hold, burst: 20}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 441, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: local, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.7, on_disconnect: hold, burst: 4}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 73, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 74, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 73, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 219, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, counter: plan}}}]}
heal: 2h0m0s
final:
  - {region: ap, key: "client=bob", steady: 0.560284234571494}
  - {region: eu, key: "client=bob", steady: 0.6534807378316287}
