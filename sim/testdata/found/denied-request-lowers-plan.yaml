name: "random world"
about: "a denied request lowers the plan just before the next one"
seed: 78107217
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local_full, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 52, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 52, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.5, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {jitter: 1.5s, loss: 0.06513231887511478, late: 0.015331773631833558}
log: {lost: 0.01180357660225071}
clocks: {drift_ppm: 4900}
faults: {partitions: 15s, resets: 20s, outages: 10s, frozen: 0.5, kills: 10s, edits: 5s, nonsense: 1}
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "changes of enforcement"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "fixed windows"
  - "frozen clocks"
  - "killed agents"
  - "late messages"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "on_store_failure: local_full"
  - "partitions"
  - "planners that talk nonsense"
  - "plans with one counter"
  - "raised rates"
  - "refunds of budgets"
  - "removed regions"
  - "slow stores"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 600, quota: {algorithm: fixed_window, enforcement: strict, on_store_failure: local_full, standing_share: 0.6}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 468, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 120, quota: {algorithm: fixed_window, enforcement: strict, on_store_failure: local_full, standing_share: 0.4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.3, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.3, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.3, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 468, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.3, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local_full}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 156, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 468, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.7, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 600, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local_full}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 26, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 78, quota: {algorithm: fixed_window, time_zone: America/New_York, standing_share: 0.9, on_store_failure: local, enforcement: local_first, counter: plan}}}]}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.3199510812665534}
  - {region: ap, key: "client=bob", steady: 0.8117653430710878}
  - {region: eu, key: "client=ann", steady: 0.21619503953609853}
  - {region: eu, key: "client=bob", steady: 1.5935064034486222}
