# generated from seed 420002819 at commit 963c807d826a
name: "random world"
about: "a charge that no tally could pay was denied as the outage began, and paused the key's next one"
seed: 420002819
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9, weights: {ap: 4, eu: 1}}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 3, agents: 7}
network: {delay: 20ms, jitter: 2ms, duplicate: 0.0851186190133265}
log: {commit: 1ms, jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.008050057298828827}
features:
  - "a single region"
  - "a store that flaps"
  - "failovers to complete replicas"
  - "idle regions"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "repeated messages"
  - "sliding windows"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
  - "waiting callers"
  - "weights in a rule"
wake_after: 22s
settle: 0s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [7s, 50]], every: 7s, cost: [1, 3]}
events:
  - {at: 5.298801s, do: outage, region: ap}
  - {at: 7.568652s, do: back, region: ap}
  - {at: 8.766733s, do: outage, region: ap}
  - {at: 11.549669s, do: back, region: ap}
  - {at: 12.599567s, do: outage, region: ap}
  - {at: 15.70754s, do: back, region: ap}
  - {at: 16.794577s, do: outage, region: ap}
  - {at: 19.332027s, do: back, region: ap}
  - {at: 20.18103s, do: outage, region: ap}
  - {at: 23.541615s, do: back, region: ap}
  - {at: 24.420375s, do: outage, region: ap}
  - {at: 27.649242s, do: back, region: ap}
  - {at: 28.890121s, do: outage, region: ap}
  - {at: 32.074095s, do: back, region: ap}
  - {at: 33.264033s, do: outage, region: ap}
  - {at: 35.5317s, do: back, region: ap}
  - {at: 36.371885s, do: outage, region: ap}
  - {at: 38.991447s, do: back, region: ap}
  - {at: 40.063703s, do: outage, region: ap}
  - {at: 43.508162s, do: back, region: ap}
heal: 48s
final: []
