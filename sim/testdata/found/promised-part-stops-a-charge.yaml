# generated from seed 420002685 at commit 963c807d826a
name: "random world"
about: "waiting requests relied on the agent's part of a second limit, so a steady customer got no remote charge"
seed: 420002685
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limits: [{name: first, unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, standing_share: 0.3, cold_start_wait: 2s, burst: 20}}, {name: second, unit: second, requests_per_unit: 20}]}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 12}
network: {delay: 75ms, jitter: 80ms}
log: {jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.09555193526413974}
features:
  - "a single region"
  - "a store that flaps"
  - "agents that renew every second"
  - "cold_start_wait"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "slow stores"
  - "small limits in several regions"
  - "steady customers through outages"
  - "store outages"
  - "stores that pause"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "two small limits in a rule"
  - "up to twelve agents in a region"
wake_after: 35s
settle: 0s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [10s, 2], [10s, 80], [10.25s, 80]], every: 10.25s}
  - {region: ap, key: "client=bob", points: [[0s, 10], [10s, 10], [10s, 80], [10.25s, 80]], every: 10.25s}
events:
  - {at: 5.750404s, do: outage, region: ap}
  - {at: 6.716974s, do: back, region: ap}
  - {at: 9.681473s, do: outage, region: ap}
  - {at: 10.799954s, do: back, region: ap}
  - {at: 14.010324s, do: outage, region: ap}
  - {at: 15.143965s, do: back, region: ap}
  - {at: 18.613021s, do: outage, region: ap}
  - {at: 19.75176s, do: back, region: ap}
  - {at: 22.627809s, do: outage, region: ap}
  - {at: 23.711591s, do: back, region: ap}
  - {at: 26.9979s, do: outage, region: ap}
  - {at: 27.965889s, do: back, region: ap}
  - {at: 30.656796s, do: outage, region: ap}
  - {at: 31.703837s, do: back, region: ap}
  - {at: 35.156865s, do: outage, region: ap}
  - {at: 36.354345s, do: back, region: ap}
  - {at: 38.652275s, do: outage, region: ap}
  - {at: 39.43877s, do: back, region: ap}
  - {at: 42.290831s, do: outage, region: ap}
  - {at: 43.267235s, do: back, region: ap}
  - {at: 45.85436s, do: outage, region: ap}
  - {at: 46.908032s, do: back, region: ap}
