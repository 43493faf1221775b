# generated from seed 440006404 at commit devel
name: "random world"
about: "each payment delayed the return of a pool's slots, until a steady customer was denied"
seed: 440006404
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 7}
network: {delay: 20ms}
log: {commit: 1ms, jitter: 1ms}
faults: {outages: 10s, lost_replies: 0.04996380064231927}
features:
  - "a single region"
  - "agents that renew every second"
  - "an outage of minutes"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "sliding windows"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
settle: 0s
duration: 3m48s
load:
  - {points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
events:
  - {at: 9.826858s, do: outage, region: ap}
  - {at: 2m9.826858s, do: back, region: ap}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 19.73333900102039}
  - {region: ap, key: "client=bob", steady: 12.49146034395016}
