name: "random world"
about: "a key's own limit is set to 0 and removed within seconds, and the regions briefly hold more than the rule's"
seed: 95100039
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, standing_share: 0.3, weights: {ap: 1, eu: 5}, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 400ms, loss: 0.025037429735312523, duplicate: 0.09505225682725503, late: 0.08655078164935709}
log: {commit: 1ms, jitter: 40ms}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.8950735819943105, lost_replies: 0.09457379133147786, kills: 10s, steps: 15s, edits: 15s, limits: 3s}
features:
  - "clocks that are set"
  - "customers at half of their limits"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "killed agents"
  - "late messages"
  - "leaky buckets"
  - "lost messages"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "rates that are removed and come back"
  - "repeated messages"
  - "restores of a backup"
  - "settlements of rates"
  - "slow stores"
  - "temporary limits"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 10], afterwards: settle}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 10], afterwards: settle}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 10], afterwards: settle}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 10], afterwards: settle}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, standing_share: 0.1, weights: {ap: 1, eu: 5}, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, standing_share: 0.1, weights: {ap: 1, eu: 5}, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, standing_share: 0.3, weights: {ap: 1, eu: 5}, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: leaky_bucket, standing_share: 0.4, weights: {ap: 1, eu: 5}, burst: 40}}}
heal: 48s
final:
  - {region: eu, key: "client=ann", steady: 3.3333333333333335}
  - {region: ap, key: "client=ann", steady: 3.3333333333333335}
  - {region: us, key: "client=ann", steady: 3.3333333333333335}
  - {region: eu, key: "client=bob", steady: 3.3333333333333335}
  - {region: sa, key: "client=bob", steady: 3.3333333333333335}
  - {region: ap, key: "client=bob", steady: 3.3333333333333335}
