name: "random world"
about: "a reset is removed before any region has got it"
seed: 78104647
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 129, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 129/day}
  - {domain: api, descriptor: {user: eve}, override: 258/day, name: "user=eve-5"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 80ms, loss: 0.032059496774206234, duplicate: 0.05938802810356075, late: 0.07074056612930707}
log: {lost: 0.05977426629312108}
faults: {elections: 3s, lost_replies: 0.0818621926686454, kills: 10s, edits: 15s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "crowds that share a rate"
  - "days that pass at once"
  - "edits of rules and weights"
  - "elections"
  - "fixed windows"
  - "idle regions"
  - "killed agents"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: allow"
  - "overrides of budgets"
  - "own rates"
  - "planners that talk nonsense"
  - "refunds of budgets"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "slow stores"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 387, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.8}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 64, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: allow, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 387, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: local}}}
heal: 48s
final: []
