# generated from seed 391001707 at commit 99cd2b25
name: "random world"
about: "a removed budget returned in the entry that ended its temporary limit, and the checker missed the refill under that limit"
seed: 391001707
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, cold_start_wait: 2s, burst: 40, on_cold_start: admit}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 196, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 3, agents: 12}
  - {name: eu, weight: 3, agents: 2}
network: {held: 0.5006174946449666}
log: {commit: 1ms, jitter: 1ms, lost: 0.16272115422699854, unknown: 0.01363275106851767}
faults: {resets: 10s, lost_replies: 0.03740595644341526, kills: 10s, edits: 15s, limits: 8s, nonsense: 1}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "cold_start_wait"
  - "crowds that share a rate"
  - "days that pass at once"
  - "edits of rules and weights"
  - "killed agents"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "meters"
  - "on_cold_start: admit"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "raised rates"
  - "refunds of rates"
  - "restores of a backup"
  - "settlements of rates"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 40], afterwards: refund}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, cold_start_wait: 2s, burst: 40, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 196, quota: {algorithm: token_bucket, standing_share: 0.3, on_cold_start: admit}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.2, cold_start_wait: 2s, burst: 40, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.7, on_cold_start: admit}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 8, quota: {algorithm: token_bucket, standing_share: 0.8, cold_start_wait: 2s, burst: 80, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 98, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 115, quota: {algorithm: token_bucket, standing_share: 0.5, on_cold_start: admit}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: token_bucket, standing_share: 0.8, cold_start_wait: 2s, burst: 400, on_cold_start: admit}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 11, quota: {algorithm: token_bucket, standing_share: 0.4, on_cold_start: admit}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 48s
final: []
