# generated from seed 410002960 at commit ad3df4e1a5fa
name: "random world"
about: "the network delivered a charge after 20 seconds, and the auditor looked for a failure shortly before its approval"
seed: 410002960
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 2, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {loss: 0.009939663793046553, duplicate: 0.04975633453693812, late: 0.010695896970919832, held: 0.27709773214729827}
log: {commit: 5ms, jitter: 40ms, unknown: 0.04848870865373514}
clocks: {drift_ppm: 4900}
faults: {elections: 2h0m0s, lost_replies: 0.006860898161920426, nonsense: 0.0006416682611905423}
features:
  - "drifting clocks"
  - "elections"
  - "failovers to complete replicas"
  - "hours instead of a minute"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "repeated messages"
  - "sliding windows"
settle: 5s
duration: 29h59m55s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0], [7m0s, 0], [7m0s, 8], [7m10s, 8]], every: 7m10s}
  - {region: ap, key: "client=bob", points: [[0s, 0], [7m0s, 0], [7m0s, 8], [7m10s, 8]], every: 7m10s}
  - {region: eu, key: "client=ann", points: [[0s, 0], [7m0s, 0], [7m0s, 8], [7m10s, 8]], every: 7m10s}
  - {region: eu, key: "client=bob", points: [[0s, 0], [7m0s, 0], [7m0s, 8], [7m10s, 8]], every: 7m10s}
  - {region: us, key: "client=ann", points: [[0s, 0], [7m0s, 0], [7m0s, 8], [7m10s, 8]], every: 7m10s}
  - {region: us, key: "client=bob", points: [[0s, 0], [7m0s, 0], [7m0s, 8], [7m10s, 8]], every: 7m10s, cost: [1, 3]}
events:
  - {at: 15h11m44.606299s, do: cut, region: us}
  - {at: 16h55m11.745798s, do: mend, region: us}
