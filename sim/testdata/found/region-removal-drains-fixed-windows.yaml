name: "random world"
about: "fixed windows lack tokens for minutes after regions were removed"
seed: 78102422
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, on_store_failure: local, standing_share: 0.3, weights: {ap: 1, eu: 5}}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 3, agents: 1}
network: {delay: 20ms, jitter: 2ms, duplicate: 0.27705652069451775}
log: {jitter: 40ms, lost: 0.07621058107418005}
faults: {resets: 20s, nonsense: 0.5}
features:
  - "customers at half of their limits"
  - "fixed windows"
  - "idle regions"
  - "lost proposals"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "removed regions"
  - "repeated messages"
  - "resets of rates"
  - "resets that are removed"
  - "stores that lose data"
  - "weights in a rule"
wake_after: 35s
settle: 5s
duration: 6m48s
served_from: 5m48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
heal: 48s
final:
  - {region: us, key: "client=ann", steady: 0.16666666666666666}
  - {region: ap, key: "client=ann", steady: 0.16666666666666666}
  - {region: eu, key: "client=ann", steady: 0.16666666666666666}
  - {region: us, key: "client=bob", steady: 0.5}
