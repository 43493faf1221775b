name: "random world"
about: "a region that had just paused took each part of a token from a busy one, which got less than its share"
seed: 2001930
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 1ms, jitter: 80ms, loss: 0.1416197383586741, duplicate: 0.0750040756906555, late: 0.0069866056575034535}
log: {commit: 5ms, jitter: 300ms, lost: 0.19400279459089398, unknown: 0.0026118826180815628}
faults: {elections: 3s, loyal: 0.16469620216511005, partitions: 15s, lost_replies: 0.030815754665014117, kills: 10s, steps: 15s, edits: 5s, nonsense: 0.5}
features:
  - "changes of algorithm"
  - "clocks that are set"
  - "deposed leaders that go on"
  - "edits of rules and weights"
  - "elections"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "rates that are removed and come back"
  - "repeated messages"
  - "settlements of rates"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that pause"
  - "two agents in each region"
  - "waiting callers"
wake_after: 35s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 40], afterwards: settle}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 15]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 40], afterwards: settle}
edits:
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.7, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.5}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.6893310891725857}
  - {region: ap, key: "client=bob", steady: 1.6504722604149051}
  - {region: eu, key: "client=ann", steady: 0.07402310982450144}
  - {region: eu, key: "client=bob", steady: 1.6280127240502764}
  - {region: us, key: "client=ann", steady: 1.8088209372063644}
  - {region: us, key: "client=bob", steady: 1.9122572597597505}
