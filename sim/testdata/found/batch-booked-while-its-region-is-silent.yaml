name: "random world"
about: "A renewal and then a batch of jp wait in a stalled log until jp counts as silent. Its catch-up must begin before the renewal, although its line was booked later."
seed: 873002401
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 40/second}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 3, agents: 2}
  - {name: sa, weight: 2, agents: 2}
  - {name: af, weight: 3, agents: 2}
  - {name: au, weight: 2, agents: 2}
  - {name: br, weight: 2, agents: 2}
  - {name: ca, weight: 3, agents: 2}
  - {name: de, weight: 2, agents: 2}
  - {name: fr, weight: 1, agents: 2}
  - {name: id, weight: 1, agents: 2}
  - {name: in, weight: 2, agents: 2}
  - {name: jp, weight: 1, agents: 2}
  - {name: kr, weight: 2, agents: 2}
network: {jitter: 80ms, loss: 0.06811063333974171, duplicate: 0.280827000440318}
log: {jitter: 40ms, unknown: 0.1864948891862537}
faults: {elections: 30s, partitions: 5s, resets: 10s, outages: 10s, frozen: 0.5, lost_replies: 0.05837517890273434, edits: 5s}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "agents that renew every second"
  - "anchors"
  - "clients that give up or crash"
  - "customers with several accounts"
  - "customers with their own limits"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of rules and weights"
  - "elections"
  - "failovers to lagging replicas"
  - "fixed windows"
  - "frozen clocks"
  - "holds of a few seconds"
  - "imported balances"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "many regions"
  - "merged accounts"
  - "on_store_failure by default"
  - "overrides"
  - "partitions"
  - "raised rates"
  - "removed records"
  - "repeated messages"
  - "resets of customers"
  - "settlement marks that can be lost"
  - "settlements of rates"
  - "settlements repeated after failovers"
  - "silent customers with low limits"
  - "stalls of stores with two agents"
  - "store outages"
  - "stores that lose data"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 5s
duration: 1m8s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: ap, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3], afterwards: settle}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, afterwards: settle}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: us, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3], afterwards: settle}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: sa, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: settle}
  - {region: af, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: af, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3], afterwards: settle}
  - {region: au, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: au, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: settle}
  - {region: br, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: br, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: settle}
  - {region: ca, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ca, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3], afterwards: settle}
  - {region: de, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: de, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3], afterwards: settle}
  - {region: fr, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: fr, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: settle}
  - {region: id, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: id, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: settle}
  - {region: in, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: in, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15], afterwards: settle}
  - {region: jp, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: jp, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, afterwards: settle}
  - {region: kr, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: kr, key: "guest=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3], afterwards: settle}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 120, quota: {algorithm: fixed_window, standing_share: 0.2}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 600, quota: {algorithm: fixed_window, standing_share: 0.3}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 600, quota: {algorithm: fixed_window, standing_share: 0.2}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 600, quota: {algorithm: fixed_window, standing_share: 0.6}}}
heal: 48s
final: []
