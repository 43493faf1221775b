name: "random world"
about: "the checker of recalls forgot that the slots of a large sliding window come free late by 1/64 of it"
seed: 357000560
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log, standing_share: 0, on_disconnect: hold}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 1ms, duplicate: 0.03318050949679734, late: 0.016701533988069762, held: 0.5037129739354196}
log: {commit: 5ms, jitter: 1ms, lost: 0.009092634474586732}
clocks: {drift_ppm: 4900}
faults: {elections: 20m0s, partitions: 20m0s, resets: 1h0m0s, outages: 2h0m0s, lost_replies: 0.0672029033224558, kills: 1h0m0s, edits: 20m0s, limits: 3h50m0s}
features:
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "hours instead of a minute"
  - "killed agents"
  - "late messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "partitions"
  - "raised rates"
  - "repeated messages"
  - "sliding windows"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 0s
duration: 10h20m0s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m10s, 8]], every: 17m10s}
  - {region: ap, key: "client=bob", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: eu, key: "client=bob", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 0], [17m0s, 0], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
events:
  - {at: 3h20m19.329508s, do: cut, region: ap}
  - {at: 4h37m5.250381s, do: mend, region: ap}
  - {at: 25m2.042619s, do: outage, region: eu}
  - {at: 1h19m0.413652s, do: back, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 20, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_disconnect: hold}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_disconnect: hold}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log, standing_share: 0.7, on_disconnect: hold}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log, standing_share: 0.1, on_disconnect: hold}}}
heal: 7h20m0s
final:
  - {region: ap, key: "client=ann", steady: 0.00029053567699250933}
  - {region: ap, key: "client=bob", steady: 0.012541224356305143}
  - {region: eu, key: "client=ann", steady: 0.0037697109600389354}
  - {region: eu, key: "client=bob", steady: 0.0116383436098847}
  - {region: us, key: "client=ann", steady: 0.006454916836309718}
  - {region: us, key: "client=bob", steady: 0.009901411880467193}
