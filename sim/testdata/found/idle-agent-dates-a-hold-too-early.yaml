name: "random world"
about: "an idle agent's bound of the books' time fell behind, so its hold expired early"
seed: 868002960
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, standing_share: 0, weights: {ap: 1, eu: 5}}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 75ms, held: 0.0772634752749507}
log: {commit: 5ms, jitter: 40ms, lost: 0.008877793075062451}
clocks: {drift_ppm: 4900}
faults: {partitions: 20m0s, resets: 1h0m0s, lost_replies: 0.08378320431501465, steps: 3s, limits: 1h18m42s}
company: true
features:
  - "a company"
  - "agents that stop as planned"
  - "callers who send in a row"
  - "clients that give up or crash"
  - "clocks that are set"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "failovers to lagging replicas"
  - "fixed windows"
  - "holds of a few seconds"
  - "hours instead of a minute"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "partitions"
  - "settlement marks that can be lost"
  - "settlements of rates"
  - "settlements repeated after failovers"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "stores that lose data"
  - "temporary limits"
  - "temporary limits that expire"
  - "two agents in each region"
  - "weights in a rule"
wake_after: 22s
settle: 5s
duration: 1300s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.0013333333333333333], [7m0s, 0.0013333333333333333], [7m0s, 2.6666666666666665], [7m5s, 2.6666666666666665]], every: 7m5s, afterwards: settle, in_a_row: 3, pause: 6.4ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.0008], [7m0s, 0.0008], [7m0s, 1.6], [7m5s, 1.6]], every: 7m5s, in_a_row: 5, pause: 3.2ms}
  - {region: eu, key: "client=ann", points: [[0s, 0.0003333333333333333], [7m0s, 0.0003333333333333333], [7m0s, 0.6666666666666666], [7m5s, 0.6666666666666666]], every: 7m5s, afterwards: settle, in_a_row: 12, pause: 200µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.0003076923076923077], [7m0s, 0.0003076923076923077], [7m0s, 0.6153846153846154], [7m5s, 0.6153846153846154]], every: 7m5s, cost: [1, 3], in_a_row: 13, pause: 6.4ms}
heal: 15s
final:
  - {region: ap, key: "client=ann", steady: 0.027343201109868365}
  - {region: ap, key: "client=bob", steady: 0.04936329796371325}
  - {region: eu, key: "client=ann", steady: 0.03188636347152636}
  - {region: eu, key: "client=bob", steady: 0.04929394661537977}
