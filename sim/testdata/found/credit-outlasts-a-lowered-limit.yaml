name: "random world"
about: "the checker held a customer with credit to a lowered custom limit, although the statement still included their usage"
seed: 2156
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 164, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 80ms, loss: 0.013818919302187345, late: 0.06310380652248669}
log: {jitter: 1ms, unknown: 0.11955460323889525}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, lost_replies: 0.06901311692953022, kills: 10s, edits: 15s, nonsense: 0.5}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "failovers to complete replicas"
  - "idle regions"
  - "killed agents"
  - "late costs of budgets"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "probes of budgets"
  - "refunds of rates"
  - "settlements of rates"
  - "slow stores"
  - "steady demand after the healing"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 16, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.4, burst: 4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 82, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 62, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.4, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 164, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 164, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 40, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.9904932975985323}
  - {region: ap, key: "client=bob", steady: 0.9204455658356618}
  - {region: eu, key: "client=bob", steady: 1.8162039183742529}
  - {region: us, key: "client=bob", steady: 0.4415439181324219}
