name: "random world"
about: "an evicted period took a stretch of the timeline with it, in which a refund was netted whose charge came later"
seed: 356000123
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.18961586945764633, late: 0.08916337545414527, held: 0.5261807091640505}
log: {lost: 0.18713019589133595, unknown: 0.09834931509357694}
clocks: {drift_ppm: 4900}
faults: {steps: 15s, edits: 5s, nonsense: 0.5}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "clocks that are set"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "fixed windows"
  - "late messages"
  - "lost proposals"
  - "lowered rates"
  - "merged accounts"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "raised rates"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "slow stores"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 120, quota: {algorithm: fixed_window, standing_share: 0.8}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.4}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 600, quota: {algorithm: fixed_window, standing_share: 0.7}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 12, quota: {algorithm: fixed_window, standing_share: 0.4}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.04201621259881394}
  - {region: ap, key: "client=bob", steady: 1.2508755407139276}
  - {region: eu, key: "client=ann", steady: 1.0650254932262757}
  - {region: eu, key: "client=bob", steady: 0.6242443099700021}
  - {region: us, key: "client=ann", steady: 0.28763571004304755}
  - {region: us, key: "client=bob", steady: 1.1618683578207025}
