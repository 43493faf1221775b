name: "random world"
about: "ap admits from memory under a sliding window, which has passed when its store returns. The agent owes nothing when it stops."
seed: 874000020
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 60/second}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.07792569923583272, late: 0.004653837869744158, held: 0.12564940441457884}
log: {unknown: 0.04707171672551452}
faults: {partitions: 20m0s, resets: 1h0m0s, outages: 30m0s, edits: 2h0m0s}
features:
  - "agents that stop as planned"
  - "callers with deadlines"
  - "edits of rules and weights"
  - "failovers to complete replicas"
  - "hours instead of a minute"
  - "late messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "raised rates"
  - "rates that are removed and come back"
  - "repeated messages"
  - "sliding windows"
  - "slow stores"
  - "store outages"
  - "stores that lose data"
deadline: 200ms
settle: 5s
duration: 1h59m55s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m10s, 8]], every: 43m10s}
  - {region: ap, key: "client=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m10s, 8]], every: 43m10s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m10s, 8]], every: 43m10s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m10s, 8]], every: 43m10s}
  - {region: us, key: "client=ann", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m10s, 8]], every: 43m10s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m10s, 8]], every: 43m10s}
events:
  - {at: 31m16.462859s, do: cut, region: eu}
  - {at: 42m50.33962s, do: mend, region: eu}
  - {at: 1h15m1.253056s, do: cut, region: ap}
  - {at: 1h49m53.711344s, do: mend, region: ap}
  - {at: 7m27.61588s, do: outage, region: us}
  - {at: 32m19.352973s, do: back, region: us}
  - {at: 49m21.215603s, do: outage, region: ap}
  - {at: 1h17m43.230665s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 400, quota: {algorithm: sliding_window_log, standing_share: 0}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 80, quota: {algorithm: sliding_window_log, standing_share: 0.4}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 80, quota: {algorithm: sliding_window_log, standing_share: 0.4}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.8}}}
