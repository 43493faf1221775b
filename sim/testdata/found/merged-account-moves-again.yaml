name: "random world"
about: "a later rename moves the periods of a merged account to its idle successor"
seed: 151000085
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.3, burst: 60}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {jitter: 80ms, loss: 0.047478541658299366, duplicate: 0.29289109806736263, late: 0.05919586718396724, held: 0.7703324123944926}
log: {commit: 5ms, jitter: 1ms, lost: 0.12194308308626088}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.43240702579217494, outages: 10s, frozen: 0.5, lost_replies: 0.01752119290515213, kills: 10s, steps: 15s, edits: 5s, nonsense: 0.5}
prefetch: true
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "anchors"
  - "changes of plan"
  - "clients that give up or crash"
  - "clocks that are set"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "frozen clocks"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "merged accounts"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "prefetching"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "renamed rates"
  - "repeated messages"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "slow stores"
  - "store outages"
  - "stores that pause"
  - "top-ups that are taken back"
wake_after: 35s
settle: 0s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [1.5s, 300]], every: 1.5s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 6, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.6, burst: 6}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 6, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0, burst: 6}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 60, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.3, burst: 60}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 6, quota: {algorithm: token_bucket, on_store_failure: local, standing_share: 0.1, burst: 6}}}
heal: 48s
final: []
