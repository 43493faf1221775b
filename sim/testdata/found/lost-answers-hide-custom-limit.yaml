# generated from seed 450001781 at commit f506aaf7e966
name: "random world"
about: "every answer to a region's rounds was lost for 17 s, and the checker expected it to know a lower custom limit"
seed: 450001781
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: local_full, standing_share: 0.3, weights: {ap: 4, eu: 1}, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 189, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 40/second}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 1ms, jitter: 1.5s, loss: 0.17017321721117176, late: 0.04200337772389304, held: 0.8155577181268515}
log: {commit: 1ms, jitter: 1ms}
faults: {elections: 30s, resets: 20s, lost_replies: 0.015891447899838363, steps: 15s, nonsense: 1}
explore: true
features:
  - "budgets"
  - "clocks that are set"
  - "custom limits of budgets"
  - "days that pass at once"
  - "elections"
  - "failovers to lagging replicas"
  - "late messages"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost replies of stores"
  - "on_store_failure: local_full"
  - "overrides"
  - "planners that talk nonsense"
  - "settlements of rates"
  - "steady demand after the healing"
  - "stores that lose data"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 40], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 40], afterwards: settle}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 1.0332156439957791}
  - {region: ap, key: "client=bob", steady: 1.5419692090003898}
  - {region: eu, key: "client=ann", steady: 1.9841970451381523}
  - {region: eu, key: "client=bob", steady: 0.292548577256444}
