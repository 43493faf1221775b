name: "random world"
about: "a rate limit denies while Redis is empty; the checker blamed the budget, which an empty Redis leaves to the memory of the agent"
seed: 110100233
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 193, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {jitter: 400ms, duplicate: 0.20774715008089478}
log: {commit: 1ms, unknown: 0.03066004589516882}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, partitions: 15s, outages: 10s, lost_replies: 0.007062911599368272, kills: 10s, steps: 15s, limits: 8s, nonsense: 1}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "callers with deadlines"
  - "clocks that are set"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "elections"
  - "killed agents"
  - "local-first budgets"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "refunds of rates"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "slow stores"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "temporary limits"
  - "waiting callers"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.7897724872897336}
  - {region: ap, key: "client=bob", steady: 0.9223837131781578}
  - {region: eu, key: "client=ann", steady: 1.619113360568975}
  - {region: eu, key: "client=bob", steady: 0.2776187008578064}
