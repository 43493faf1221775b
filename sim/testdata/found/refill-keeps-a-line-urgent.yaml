name: "random world"
about: "a budget's refill keeps a line urgent, so an edit waits 600 ms for its tables, and remote charges time out"
seed: 868000571
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 8, quota: {algorithm: token_bucket, weights: {ap: 4, eu: 1}, burst: 8}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 161, quota: {algorithm: token_bucket, standing_share: 0.5, on_store_failure: local}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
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
  - {domain: api, descriptor: {user: eve}, override: 161/day}
  - {domain: api, descriptor: {user: eve}, override: 322/day, name: "user=eve-25"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 20µs}
log: {commit: 160µs}
clocks: {drift_ppm: 4900}
prefetch: true
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "anchors"
  - "budgets"
  - "callers who send in a row"
  - "changes of plan"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "customers with several accounts"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of what a meter counts"
  - "erasures"
  - "holds of a few seconds"
  - "idle regions"
  - "imported balances"
  - "local-first tariffs"
  - "meters"
  - "new users"
  - "no faults"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "prepaid budgets"
  - "removed records"
  - "resets of budgets"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "settlements repeated after failovers"
  - "top-ups"
  - "waiting callers"
  - "weights in a rule"
wake_after: 35s
settle: 10s
duration: 2m22s
wrong_denials: 0
load:
  - {region: ap, key: "client=u0", burst: {requests: 1, at: 0s, for: 2s}, in_a_row: 8, pause: 200µs}
  - {region: eu, key: "client=u1", burst: {requests: 1, at: 2s, for: 2s}, in_a_row: 8, pause: 200µs}
  - {region: ap, key: "client=u2", burst: {requests: 1, at: 4s, for: 2s}, in_a_row: 7, pause: 200µs}
  - {region: eu, key: "client=u3", burst: {requests: 1, at: 6s, for: 2s}, in_a_row: 7, pause: 50µs}
  - {region: eu, key: "client=u4", burst: {requests: 1, at: 8s, for: 2s}, in_a_row: 8, pause: 1.6ms}
  - {region: ap, key: "client=u5", burst: {requests: 1, at: 10s, for: 2s}, in_a_row: 8, pause: 800µs}
  - {region: eu, key: "client=u6", burst: {requests: 1, at: 12s, for: 2s}, in_a_row: 8, pause: 1.6ms}
  - {region: ap, key: "client=u7", burst: {requests: 1, at: 14s, for: 2s}, in_a_row: 6, pause: 6.4ms}
  - {region: ap, key: "client=u8", burst: {requests: 1, at: 16s, for: 2s}, in_a_row: 8, pause: 100µs}
  - {region: eu, key: "client=u9", burst: {requests: 1, at: 18s, for: 2s}, in_a_row: 8, pause: 200µs}
  - {region: eu, key: "client=u10", burst: {requests: 1, at: 20s, for: 2s}, in_a_row: 8, pause: 200µs}
  - {region: eu, key: "client=u11", burst: {requests: 1, at: 22s, for: 2s}, in_a_row: 7, pause: 50µs}
  - {region: ap, key: "client=u12", burst: {requests: 1, at: 24s, for: 2s}, in_a_row: 6, pause: 1.6ms}
  - {region: ap, key: "client=u13", burst: {requests: 1, at: 26s, for: 2s}, in_a_row: 8, pause: 100µs}
  - {region: eu, key: "client=u14", burst: {requests: 1, at: 28s, for: 2s}, in_a_row: 6, pause: 3.2ms}
  - {region: eu, key: "client=u15", burst: {requests: 1, at: 30s, for: 2s}, in_a_row: 8, pause: 400µs}
  - {region: eu, key: "client=u16", burst: {requests: 1, at: 32s, for: 2s}, in_a_row: 7, pause: 800µs}
  - {region: eu, key: "client=u17", burst: {requests: 1, at: 34s, for: 2s}, in_a_row: 7, pause: 200µs}
  - {region: ap, key: "client=u18", burst: {requests: 1, at: 36s, for: 2s}, in_a_row: 8, pause: 1.6ms}
  - {region: ap, key: "client=u19", burst: {requests: 1, at: 38s, for: 2s}, in_a_row: 6, pause: 3.2ms}
heal: 22s
final: []
