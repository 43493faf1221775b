name: "random world"
about: "after a restore, edits and a Redis outage, the regions hold more of a fixed window than is left"
seed: 97300109
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.3}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 400ms, loss: 0.0011440940375020525, duplicate: 0.17540478808705454, late: 0.04370545668834951, held: 0.9771295105509114}
log: {commit: 5ms, jitter: 40ms, unknown: 0.04412347449574581}
clocks: {drift_ppm: 4900}
faults: {elections: 8s, loyal: 0.028826783278937174, outages: 10s, lost_replies: 0.035461369061292485, kills: 10s, steps: 15s, edits: 5s}
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "changes of algorithm"
  - "clocks that are set"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "fixed windows"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "own rates"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "restores of a backup"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "two rates in a rule"
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.1}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.2}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, standing_share: 0.4, burst: 40}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limits: [{name: first, unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.5}}, {name: second, unit: minute, requests_per_unit: 300, quota: {burst: 60}}]}
