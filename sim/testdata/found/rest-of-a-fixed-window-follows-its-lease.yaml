# generated from seed 420002931 at commit 963c807d826a
name: "random world"
about: "the tally of a fixed window took a larger lease for more tokens"
seed: 420002931
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.1, weights: {ap: 1, eu: 5}, cold_start_wait: 2s}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 20/hour}
regions:
  - {name: ap, weight: 1, agents: 11}
  - {name: eu, weight: 3, agents: 1}
network: {delay: 1ms, jitter: 80ms, duplicate: 0.16012342310329186}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.028801064045054472, nonsense: 0.5}
features:
  - "a store that flaps"
  - "callers with deadlines"
  - "cold_start_wait"
  - "failovers to complete replicas"
  - "fixed windows"
  - "idle regions"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "planners that talk nonsense"
  - "refunds of rates"
  - "repeated messages"
  - "slow stores"
  - "steady customers through outages"
  - "store outages"
  - "up to twelve agents in a region"
  - "weights in a rule"
wake_after: 22s
deadline: 200ms
settle: 0s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
events:
  - {at: 6.190451s, do: outage, region: ap}
  - {at: 7.209029s, do: back, region: ap}
  - {at: 8.441196s, do: outage, region: ap}
  - {at: 9.621557s, do: back, region: ap}
  - {at: 10.684295s, do: outage, region: ap}
  - {at: 11.755949s, do: back, region: ap}
  - {at: 12.966462s, do: outage, region: ap}
  - {at: 13.865304s, do: back, region: ap}
  - {at: 14.898102s, do: outage, region: ap}
  - {at: 15.952624s, do: back, region: ap}
  - {at: 17.078905s, do: outage, region: ap}
  - {at: 18.185924s, do: back, region: ap}
  - {at: 19.124146s, do: outage, region: ap}
  - {at: 19.951617s, do: back, region: ap}
  - {at: 20.940423s, do: outage, region: ap}
  - {at: 21.923892s, do: back, region: ap}
  - {at: 22.890421s, do: outage, region: ap}
  - {at: 23.884708s, do: back, region: ap}
  - {at: 25.048642s, do: outage, region: ap}
  - {at: 26.23603s, do: back, region: ap}
  - {at: 27.212916s, do: outage, region: ap}
  - {at: 28.409426s, do: back, region: ap}
  - {at: 29.35194s, do: outage, region: ap}
  - {at: 30.45077s, do: back, region: ap}
  - {at: 31.675451s, do: outage, region: ap}
  - {at: 32.485321s, do: back, region: ap}
  - {at: 33.443054s, do: outage, region: ap}
  - {at: 34.54904s, do: back, region: ap}
  - {at: 35.331345s, do: outage, region: ap}
  - {at: 36.157278s, do: back, region: ap}
  - {at: 37.328415s, do: outage, region: ap}
  - {at: 38.337837s, do: back, region: ap}
  - {at: 39.518001s, do: outage, region: ap}
  - {at: 40.27282s, do: back, region: ap}
  - {at: 41.064595s, do: outage, region: ap}
  - {at: 42.131115s, do: back, region: ap}
  - {at: 43.266948s, do: outage, region: ap}
  - {at: 44.313044s, do: back, region: ap}
  - {at: 45.113153s, do: outage, region: ap}
  - {at: 45.895289s, do: back, region: ap}
