name: "random world"
about: "a region held its lease through a restore, and then got the tokens that it had just spent"
seed: 20181
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0, on_disconnect: hold, burst: 60, max_debt: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 60/second}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 80ms, loss: 0.029895827276878555}
log: {jitter: 40ms}
faults: {loyal: 0.38383835115367126, resets: 10s, lost_replies: 0.02407164919024847, edits: 15s, limits: 3s}
prefetch: true
features:
  - "edits of rules and weights"
  - "idle regions"
  - "lost messages"
  - "lost replies of stores"
  - "lowered rates"
  - "max_debt"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "overrides"
  - "prefetching"
  - "raised rates"
  - "restores of a backup"
  - "stores that lose data"
  - "temporary limits"
wake_after: 35s
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 12, quota: {algorithm: token_bucket, standing_share: 0.9, on_disconnect: hold, burst: 12, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, standing_share: 0.7, on_disconnect: hold, burst: 600, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 6, quota: {algorithm: token_bucket, standing_share: 0.4, on_disconnect: hold, burst: 6, max_debt: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, standing_share: 0, on_disconnect: hold, burst: 60, max_debt: 60}}}
