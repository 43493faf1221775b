name: "random world"
about: "accounts were merged and then stranded for a moment, and a refund came under a key from before the merge"
seed: 73400007
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 6, quota: {algorithm: token_bucket, enforcement: per_region, on_store_failure: local, burst: 6}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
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
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 160µs}
log: {commit: 80µs}
prefetch: true
company: true
features:
  - "a company"
  - "anchors"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "edits of a tariff"
  - "edits that strand accounts"
  - "enforcement: per_region"
  - "erasures"
  - "imported balances"
  - "merged accounts"
  - "new users"
  - "no faults"
  - "on_cold_start: admit"
  - "on_store_failure: local"
  - "prefetching"
  - "prepaid budgets"
  - "renewals"
  - "resets of customers"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 35s
settle: 10s
duration: 1m8s
wrong_denials: 0
load:
  - {region: us, key: "client=u0", burst: {requests: 1, at: 0s, for: 2s}, in_a_row: 6, pause: 100µs}
  - {region: eu, key: "client=u1", burst: {requests: 1, at: 2s, for: 2s}, in_a_row: 6, pause: 200µs}
  - {region: eu, key: "client=u2", burst: {requests: 1, at: 4s, for: 2s}, in_a_row: 5, pause: 3.2ms}
  - {region: eu, key: "client=u3", burst: {requests: 1, at: 6s, for: 2s}, in_a_row: 5, pause: 800µs}
  - {region: us, key: "client=u4", burst: {requests: 1, at: 8s, for: 2s}, in_a_row: 6, pause: 6.4ms}
  - {region: eu, key: "client=u5", burst: {requests: 1, at: 10s, for: 2s}, in_a_row: 4, pause: 1.6ms}
  - {region: us, key: "client=u6", burst: {requests: 1, at: 12s, for: 2s}, in_a_row: 5, pause: 100µs}
  - {region: eu, key: "client=u7", burst: {requests: 1, at: 14s, for: 2s}, in_a_row: 5, pause: 400µs}
  - {region: ap, key: "client=u8", burst: {requests: 1, at: 16s, for: 2s}, in_a_row: 5, pause: 6.4ms}
  - {region: us, key: "client=u9", burst: {requests: 1, at: 18s, for: 2s}, in_a_row: 6, pause: 100µs}
  - {region: eu, key: "client=u10", burst: {requests: 1, at: 20s, for: 2s}, in_a_row: 5, pause: 50µs}
  - {region: us, key: "client=u11", burst: {requests: 1, at: 22s, for: 2s}, in_a_row: 6, pause: 800µs}
  - {region: eu, key: "client=u12", burst: {requests: 1, at: 24s, for: 2s}, in_a_row: 6, pause: 50µs}
  - {region: eu, key: "client=u13", burst: {requests: 1, at: 26s, for: 2s}, in_a_row: 5, pause: 1.6ms}
  - {region: ap, key: "client=u14", burst: {requests: 1, at: 28s, for: 2s}, in_a_row: 6, pause: 50µs}
  - {region: us, key: "client=u15", burst: {requests: 1, at: 30s, for: 2s}, in_a_row: 4, pause: 200µs}
  - {region: ap, key: "client=u16", burst: {requests: 1, at: 32s, for: 2s}, in_a_row: 5, pause: 3.2ms}
  - {region: us, key: "client=u17", burst: {requests: 1, at: 34s, for: 2s}, in_a_row: 4, pause: 800µs}
  - {region: us, key: "client=u18", burst: {requests: 1, at: 36s, for: 2s}, in_a_row: 6, pause: 800µs}
  - {region: us, key: "client=u19", burst: {requests: 1, at: 38s, for: 2s}, in_a_row: 4, pause: 50µs}
heal: 48s
final: []
