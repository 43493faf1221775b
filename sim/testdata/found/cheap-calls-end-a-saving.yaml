name: "random world"
about: "a region stopped saving for a costly call, because cheap ones passed before that was back in its queue"
seed: 251500082
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 10, quota: {algorithm: token_bucket, on_store_failure: allow, standing_share: 0.9, burst: 10}}, {name: second, unit: second, requests_per_unit: 20}]}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 125, quota: {algorithm: token_bucket, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 125/day}
  - {domain: api, descriptor: {user: eve}, override: 250/day, name: "user=eve-6"}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 20ms, duplicate: 0.2631182026629695, late: 0.08436593077548415, held: 0.5597375145021003}
log: {jitter: 300ms, lost: 0.09869197829925552}
faults: {elections: 3s, resets: 10s, lost_replies: 0.059220528331615355, nonsense: 0.1}
explore: true
features:
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "elections"
  - "idle regions"
  - "late costs of budgets"
  - "late messages"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: allow"
  - "overrides of budgets"
  - "own rates"
  - "planners that talk nonsense"
  - "probes of budgets"
  - "refunds of budgets"
  - "repeated messages"
  - "small limits in several regions"
  - "store outages"
  - "stores that lose data"
  - "two agents in each region"
  - "two rates in a rule"
  - "two small limits in a rule"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load: []
heal: 48s
final: []
