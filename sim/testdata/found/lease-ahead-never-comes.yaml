name: "random world"
about: "an agent waits for the lease that it has asked for, while the leader sees a burst of charges and moves none"
seed: 870000650
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 13, quota: {algorithm: token_bucket, burst: 13}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 173, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 173, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 519, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_store_failure: local, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {client: "u0"}}
  - {domain: api, descriptor: {client: "u1"}}
  - {domain: api, descriptor: {client: "u2"}}
  - {domain: api, descriptor: {client: "u3"}}
  - {domain: api, descriptor: {client: "u4"}}
  - {domain: api, descriptor: {client: "u5"}}
  - {domain: api, descriptor: {client: "u6"}}
  - {domain: api, descriptor: {client: "u7"}}
  - {domain: api, descriptor: {client: "u8"}}
  - {domain: api, descriptor: {client: "u9"}}
  - {domain: api, descriptor: {client: "u10"}}
  - {domain: api, descriptor: {client: "u11"}}
  - {domain: api, descriptor: {client: "u12"}}
  - {domain: api, descriptor: {client: "u13"}}
  - {domain: api, descriptor: {client: "u14"}}
  - {domain: api, descriptor: {client: "u15"}}
  - {domain: api, descriptor: {client: "u16"}}
  - {domain: api, descriptor: {client: "u17"}}
  - {domain: api, descriptor: {client: "u18"}}
  - {domain: api, descriptor: {client: "u19"}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 5.12ms}
log: {commit: 160µs}
clocks: {drift_ppm: 4900}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "new users"
  - "no faults"
  - "on_store_failure by default"
  - "plans with one counter"
  - "two agents in each region"
  - "waiting callers"
wake_after: 22s
settle: 10s
duration: 50s
wrong_denials: 0
load:
  - {region: eu, key: "client=u0", burst: {requests: 1, at: 0s, for: 2s}, in_a_row: 12, pause: 200µs}
  - {region: ap, key: "client=u1", burst: {requests: 1, at: 2s, for: 2s}, in_a_row: 13, pause: 100µs}
  - {region: eu, key: "client=u2", burst: {requests: 1, at: 4s, for: 2s}, in_a_row: 12, pause: 1.6ms}
  - {region: eu, key: "client=u3", burst: {requests: 1, at: 6s, for: 2s}, in_a_row: 13, pause: 100µs}
  - {region: eu, key: "client=u4", burst: {requests: 1, at: 8s, for: 2s}, in_a_row: 12, pause: 400µs}
  - {region: eu, key: "client=u5", burst: {requests: 1, at: 10s, for: 2s}, in_a_row: 12, pause: 1.6ms}
  - {region: ap, key: "client=u6", burst: {requests: 1, at: 12s, for: 2s}, in_a_row: 12, pause: 200µs}
  - {region: eu, key: "client=u7", burst: {requests: 1, at: 14s, for: 2s}, in_a_row: 13, pause: 400µs}
  - {region: ap, key: "client=u8", burst: {requests: 1, at: 16s, for: 2s}, in_a_row: 13, pause: 6.4ms}
  - {region: eu, key: "client=u9", burst: {requests: 1, at: 18s, for: 2s}, in_a_row: 12, pause: 6.4ms}
  - {region: eu, key: "client=u10", burst: {requests: 1, at: 20s, for: 2s}, in_a_row: 12, pause: 6.4ms}
  - {region: eu, key: "client=u11", burst: {requests: 1, at: 22s, for: 2s}, in_a_row: 13, pause: 50µs}
  - {region: ap, key: "client=u12", burst: {requests: 1, at: 24s, for: 2s}, in_a_row: 12, pause: 6.4ms}
  - {region: eu, key: "client=u13", burst: {requests: 1, at: 26s, for: 2s}, in_a_row: 12, pause: 50µs}
  - {region: eu, key: "client=u14", burst: {requests: 1, at: 28s, for: 2s}, in_a_row: 11, pause: 6.4ms}
  - {region: eu, key: "client=u15", burst: {requests: 1, at: 30s, for: 2s}, in_a_row: 12, pause: 3.2ms}
  - {region: eu, key: "client=u16", burst: {requests: 1, at: 32s, for: 2s}, in_a_row: 13, pause: 400µs}
  - {region: ap, key: "client=u17", burst: {requests: 1, at: 34s, for: 2s}, in_a_row: 11, pause: 800µs}
  - {region: eu, key: "client=u18", burst: {requests: 1, at: 36s, for: 2s}, in_a_row: 13, pause: 200µs}
  - {region: ap, key: "client=u19", burst: {requests: 1, at: 38s, for: 2s}, in_a_row: 12, pause: 200µs}
heal: 48s
final: []
