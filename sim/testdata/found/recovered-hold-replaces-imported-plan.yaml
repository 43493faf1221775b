name: "random world"
seed: 867000964
about: "a store loses a reservation, whose copy replaces an imported plan, and the auditor takes it for no request"
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: allow, on_disconnect: deny, burst: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 2.5s, late: 0.02483459592457128, held: 0.784846143881139}
log: {commit: 5ms, jitter: 300ms, unknown: 0.10575401688383462}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, resets: 10s, kills: 10s, edits: 5s}
prefetch: true
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "a region that joins"
  - "agents that renew every second"
  - "changes of plan"
  - "clients that give up or crash"
  - "customers at half of their limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "elections"
  - "erasures"
  - "failovers to complete replicas"
  - "holds of a few seconds"
  - "idle regions"
  - "imported balances"
  - "killed agents"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "merged accounts"
  - "on_disconnect: deny"
  - "on_store_failure: allow"
  - "prefetching"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed regions"
  - "renewals"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "settlements in partitions"
  - "settlements repeated after failovers"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 55s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
events:
  - {at: 28s, do: join, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0, on_disconnect: deny, burst: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.5, on_disconnect: deny, burst: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.1, on_disconnect: deny, burst: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0, on_disconnect: deny, burst: 60}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 30}
  - {region: ap, key: "client=bob", steady: 30}
