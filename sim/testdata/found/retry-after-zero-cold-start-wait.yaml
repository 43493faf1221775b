name: "random world"
about: "with cold_start_wait 0s and no standing share, each rare request was denied, and the auditor did not look at its retry"
seed: 77101640
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0.1, cold_start_wait: 0s}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 5/minute}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 80ms, late: 0.0017698453660921155}
log: {commit: 5ms, jitter: 300ms, lost: 0.04572431247474226, unknown: 0.04036923555134952}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.5928666308727149, partitions: 1h0m0s, kills: 1h0m0s}
features:
  - "cold_start_wait"
  - "drifting clocks"
  - "fixed windows"
  - "hours instead of a minute"
  - "killed agents"
  - "late messages"
  - "lost proposals"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "steady demand after the healing"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 6h0m0s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s, cost: [1, 3]}
  - {region: ap, key: "guest=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s}
  - {region: eu, key: "client=ann", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s}
  - {region: eu, key: "guest=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s}
  - {region: us, key: "guest=bob", points: [[0s, 0.001], [43m0s, 0.001], [43m0s, 8], [43m5s, 8]], every: 43m5s, cost: [1, 3]}
events:
  - {at: 1h27m25.622954s, do: cut, region: us}
  - {at: 2h20m22.374836s, do: mend, region: us}
  - {at: 52m37.607753s, do: outage, region: us}
  - {at: 1h8m29.950053s, do: back, region: us}
  - {at: 1h36m34.952136s, do: outage, region: us}
  - {at: 1h39m0.802979s, do: back, region: us}
heal: 3h0m0s
final:
  - {region: ap, key: "client=ann", steady: 0.0016046066092213005}
  - {region: ap, key: "guest=bob", steady: 0.0023308162500301436}
  - {region: eu, key: "client=ann", steady: 0.0025811346442052726}
  - {region: eu, key: "guest=bob", steady: 0.0002890616733504551}
  - {region: us, key: "client=ann", steady: 0.0006697226923974997}
  - {region: us, key: "guest=bob", steady: 0.001443726635671996}
