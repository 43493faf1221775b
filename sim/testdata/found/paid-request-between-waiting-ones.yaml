# generated from seed 440033349 at commit devel
name: "random world"
about: "a request that was paid remotely came between some that had waited, and the auditor stopped the refill of a part"
seed: 440033349
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.3, weights: {ap: 1, eu: 5}, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 10}
network: {delay: 1ms, jitter: 2ms}
log: {commit: 5ms}
faults: {outages: 10s, lost_replies: 0.07571259459580669, nonsense: 0.5}
prefetch: true
features:
  - "a single region"
  - "a store that flaps"
  - "callers who send in a row"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "prefetching"
  - "slow stores"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
  - "waiting callers"
  - "weights in a rule"
wake_after: 35s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.2], [5s, 0.2], [5s, 30], [5.5s, 30]], every: 5.5s, in_a_row: 10, pause: 100µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.18181818181818182], [5s, 0.18181818181818182], [5s, 27.272727272727273], [5.5s, 27.272727272727273]], every: 5.5s, in_a_row: 11, pause: 1.6ms}
events:
  - {at: 4.448662s, do: outage, region: ap}
  - {at: 5.776359s, do: back, region: ap}
  - {at: 8.839782s, do: outage, region: ap}
  - {at: 10.70372s, do: back, region: ap}
  - {at: 13.869479s, do: outage, region: ap}
  - {at: 15.104296s, do: back, region: ap}
  - {at: 18.424344s, do: outage, region: ap}
  - {at: 20.098228s, do: back, region: ap}
  - {at: 23.096686s, do: outage, region: ap}
  - {at: 24.852078s, do: back, region: ap}
  - {at: 27.600099s, do: outage, region: ap}
  - {at: 29.158994s, do: back, region: ap}
  - {at: 32.27998s, do: outage, region: ap}
  - {at: 33.569008s, do: back, region: ap}
  - {at: 36.625259s, do: outage, region: ap}
  - {at: 37.833177s, do: back, region: ap}
  - {at: 41.473629s, do: outage, region: ap}
  - {at: 43.025226s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 325.37219747933125}
  - {region: ap, key: "client=bob", steady: 297.8651363572999}
