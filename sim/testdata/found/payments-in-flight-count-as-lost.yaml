name: "random world"
about: "users moved to a region that holds too little of their shared limit; its payments in flight filled the cap on lost payments, so the next user was denied"
seed: 805640082
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0.1}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: token_bucket}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
  - {name: sa, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 2ms}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s, nonsense: 1}
features:
  - "a raise during an outage"
  - "customers who move"
  - "customers who share a limit"
  - "fixed windows"
  - "idle regions"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "steady customers through outages"
  - "store outages"
  - "stores that fail together"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
load: []
events:
  - {at: 9.100824s, do: outage, region: ap}
  - {at: 14.100824s, do: back, region: ap}
  - {at: 9.076033s, do: outage, region: eu}
  - {at: 14.076033s, do: back, region: eu}
  - {at: 8.843092s, do: outage, region: us}
  - {at: 13.843092s, do: back, region: us}
  - {at: 9.501631s, do: outage, region: sa}
  - {at: 14.501631s, do: back, region: sa}
heal: 48s
final: []
