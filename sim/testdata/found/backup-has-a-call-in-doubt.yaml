name: "random world"
about: "the leader of a restored cluster ruled out a call in doubt whose charge the backup had"
seed: 869001669
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, weights: {ap: 1, eu: 5}, on_disconnect: allow, burst: 10}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 101, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 1ms, jitter: 80ms, loss: 0.05710874168552102, duplicate: 0.20794282108884654, late: 0.021257129328027913, held: 0.06931915667390465}
log: {jitter: 40ms, lost: 0.08763532230928879}
faults: {elections: 30s, loyal: 0.37876244375985324, resets: 20s, lost_replies: 0.0825759175007783, kills: 10s, nonsense: 0.005}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "elections"
  - "failovers to complete replicas"
  - "killed agents"
  - "late messages"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_disconnect: allow"
  - "on_store_failure: deny"
  - "planners that talk nonsense"
  - "refunds of rates"
  - "repeated messages"
  - "resets of budgets"
  - "restores of a backup"
  - "small limits in several regions"
  - "stores that lose data"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 41s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.5], [10s, 0.5], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 0.5], [10s, 0.5], [10s, 40], [10.25s, 40]], every: 10.25s, afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 2.5], [10s, 2.5], [10s, 40], [10.25s, 40]], every: 10.25s}
  - {region: eu, key: "client=bob", points: [[0s, 0.5], [10s, 0.5], [10s, 40], [10.25s, 40]], every: 10.25s, cost: [1, 3], afterwards: refund}
heal: 40s
final: []
