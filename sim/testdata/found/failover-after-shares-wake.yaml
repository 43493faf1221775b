# generated from seed 733002054 at commit bc368ec4
name: "random world"
about: "a failover restarted the timer of shares that had woken, and the checker took them for asleep again"
seed: 733002054
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 183, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: deny}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 183, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 549, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: deny, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 1, agents: 1}
  - {name: af, weight: 2, agents: 1}
  - {name: au, weight: 1, agents: 1}
  - {name: br, weight: 3, agents: 1}
  - {name: ca, weight: 3, agents: 1}
  - {name: de, weight: 1, agents: 1}
  - {name: fr, weight: 3, agents: 1}
  - {name: id, weight: 2, agents: 1}
  - {name: in, weight: 2, agents: 1}
  - {name: jp, weight: 3, agents: 1}
network: {delay: 75ms, jitter: 2ms, loss: 0.24128312865091178, duplicate: 0.10615042320945697, late: 0.014456248212369394, held: 0.16175948621783354}
log: {commit: 1ms, jitter: 1ms}
faults: {elections: 8s, loyal: 0.1781643202128973, partitions: 5s, kills: 10s, edits: 5s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "changes of unit"
  - "crowds that share a rate"
  - "custom limits of budgets"
  - "customers at half of their limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "edits of rules and weights"
  - "elections"
  - "failovers to complete replicas"
  - "killed agents"
  - "late messages"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lowered rates"
  - "many regions"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "probes of budgets"
  - "rates that are removed and come back"
  - "refunds of budgets"
  - "removed regions"
  - "renamed rates"
  - "repeated messages"
  - "waiting callers"
wake_after: 22s
settle: 0s
duration: 2m48s
served_from: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: af, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: af, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: au, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: au, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: br, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s}
  - {region: br, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: ca, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: ca, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: de, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: de, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: fr, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: fr, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: id, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: id, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: in, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
  - {region: in, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: jp, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: jp, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 183, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 259, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 183, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 549, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: other, unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 40}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: deny}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 84, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: other, unit: minute, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.1, burst: 40}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 1, on_store_failure: deny, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limits: [{name: other, unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}]}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: deny}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 18, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: deny, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 54, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.6, on_store_failure: deny, counter: plan}}}]}
heal: 48s
final:
  - {region: fr, key: "client=ann", steady: 0.6666666666666666}
  - {region: ap, key: "client=ann", steady: 0.6666666666666666}
  - {region: af, key: "client=ann", steady: 0.6666666666666666}
  - {region: ap, key: "client=bob", steady: 0.15384615384615385}
  - {region: de, key: "client=bob", steady: 0.15384615384615385}
  - {region: au, key: "client=bob", steady: 0.15384615384615385}
  - {region: us, key: "client=bob", steady: 0.15384615384615385}
  - {region: in, key: "client=bob", steady: 0.15384615384615385}
  - {region: id, key: "client=bob", steady: 0.15384615384615385}
  - {region: jp, key: "client=bob", steady: 0.15384615384615385}
  - {region: af, key: "client=bob", steady: 0.15384615384615385}
  - {region: sa, key: "client=bob", steady: 0.15384615384615385}
  - {region: ca, key: "client=bob", steady: 0.15384615384615385}
  - {region: eu, key: "client=bob", steady: 0.15384615384615385}
  - {region: fr, key: "client=bob", steady: 0.15384615384615385}
  - {region: br, key: "client=bob", steady: 0.15384615384615385}
