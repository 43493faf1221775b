name: "random world"
about: "a rate that was rounded up per second is then counted per minute"
seed: 78109189
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.9, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 144, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: deny, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {jitter: 2ms, duplicate: 0.15550698102297122, late: 0.07345841144284794}
log: {jitter: 1ms, lost: 0.19208925083314426, unknown: 0.013204064728158028}
faults: {elections: 8s, resets: 20s, outages: 10s, lost_replies: 0.06856775973597123, steps: 15s, edits: 5s}
explore: true
features:
  - "budgets"
  - "changes of unit"
  - "clocks that are set"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "edits of rules and weights"
  - "elections"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: allow"
  - "plans with one counter"
  - "repeated messages"
  - "resets of budgets"
  - "store outages"
  - "stores that lose data"
wake_after: 35s
settle: 0s
duration: 49s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.4, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 144, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.4, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: deny, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: deny, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 144, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: deny, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.7, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 144, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 62, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 48, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 144, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: deny, enforcement: local_first, counter: plan}}}]}
heal: 48s
final: []
