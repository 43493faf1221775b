# generated from seed 430002190 at commit 5ab768252538
name: "random world"
about: "a leader that was ahead ended the gap of a restore late, and the auditor expected the copies of that time"
seed: 430002190
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.9, cold_start_wait: 0s, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 47, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 47, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 47, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
  - {name: sa, weight: 1, agents: 2}
  - {name: af, weight: 2, agents: 2}
  - {name: au, weight: 1, agents: 2}
  - {name: br, weight: 3, agents: 2}
network: {jitter: 2ms, loss: 0.02423282769169142, duplicate: 0.1573913567693555}
log: {commit: 1ms, unknown: 0.1331562310441353}
faults: {elections: 8s, partitions: 5s, resets: 20s, lost_replies: 0.047971759213211035, steps: 15s, edits: 5s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "changes of unit"
  - "clocks that are set"
  - "cold_start_wait"
  - "costs: before and after"
  - "days that pass at once"
  - "edits of rules and weights"
  - "elections"
  - "failovers to complete replicas"
  - "idle regions"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "many regions"
  - "on_store_failure: local"
  - "partitions"
  - "planners that talk nonsense"
  - "probes of budgets"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "restores of a backup"
  - "stores that lose data"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: af, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: br, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.6, cold_start_wait: 0s, burst: 20}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 47, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 47, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 47, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.1, cold_start_wait: 0s, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 23, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 23, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 23, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.4, cold_start_wait: 0s, burst: 20}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 4, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 4, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 4, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0, cold_start_wait: 0s, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 4, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 4, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 4, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 48s
final: []
