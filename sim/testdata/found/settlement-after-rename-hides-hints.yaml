name: "random world"
about: "after a rename, a settlement under the former rule made the checker overlook the agent's hints"
seed: 96201565
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 400ms}
log: {commit: 1ms, lost: 0.023558498790443784, unknown: 0.10483279845919927}
faults: {elections: 30s, outages: 10s, kills: 10s, edits: 15s, limits: 8s}
prefetch: true
company: true
features:
  - "a company"
  - "agents that renew every second"
  - "changes of plan"
  - "changes of unit"
  - "days that pass at once"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "elections"
  - "erasures"
  - "fixed windows"
  - "imported balances"
  - "killed agents"
  - "local-first tariffs"
  - "lost proposals"
  - "merged accounts"
  - "on_store_failure by default"
  - "prefetching"
  - "prepaid budgets"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "temporary limits"
  - "top-ups"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "waiting callers"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.5}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 2, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.5}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.3}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.8}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.8756781635112563}
  - {region: ap, key: "client=bob", steady: 1.3794791492642093}
  - {region: eu, key: "client=ann", steady: 0.5909896981956784}
  - {region: eu, key: "client=bob", steady: 0.14268211738353465}
  - {region: us, key: "client=ann", steady: 1.9309829478101996}
  - {region: us, key: "client=bob", steady: 1.7116527923774596}
  - {region: sa, key: "client=ann", steady: 0.47909835233150644}
  - {region: sa, key: "client=bob", steady: 0.769515353247894}
