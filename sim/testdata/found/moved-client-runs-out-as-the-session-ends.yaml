name: "random world"
about: "A client has moved to eu, and its bucket runs empty just as the session of ap ends. The tally of ap must outlast the lease."
seed: 878001502
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 40}}}
  ---
  domain: tenants
  descriptors:
    - {key: user, rate_limit: {unit: second, requests_per_unit: 2}}
    - {key: tenant, rate_limit: {unit: second, requests_per_unit: 32, quota: {algorithm: sliding_window_log}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 10}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 20ms, jitter: 80ms}
faults: {outages: 10s, nonsense: 0.5}
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "an outage of minutes"
  - "callers who send in a row"
  - "customers who move"
  - "customers who share a limit"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "stores that fail together"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
wake_after: 35s
settle: 5s
duration: 3m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.5], [1s, 0.5], [1s, 12.5], [3s, 12.5]], every: 3s, cost: [1, 15], in_a_row: 4, pause: 1.6ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.1111111111111111], [1s, 0.1111111111111111], [1s, 2.7777777777777777], [3s, 2.7777777777777777]], every: 3s, in_a_row: 18, pause: 3.2ms}
  - {region: eu, key: "client=ann", points: [[0s, 0.2], [1s, 0.2], [1s, 5], [3s, 5]], every: 3s, cost: [1, 15], in_a_row: 10, pause: 1.6ms}
  - {region: eu, key: "client=bob", points: [[0s, 1], [1s, 1], [1s, 25], [3s, 25]], every: 3s, cost: [1, 15], in_a_row: 2, pause: 100µs}
  - {region: us, key: "client=ann", points: [[0s, 0.16666666666666666], [1s, 0.16666666666666666], [1s, 4.166666666666667], [3s, 4.166666666666667]], every: 3s, cost: [1, 3], in_a_row: 12, pause: 400µs}
  - {region: us, key: "client=bob", points: [[0s, 0.11764705882352941], [1s, 0.11764705882352941], [1s, 2.9411764705882355], [3s, 2.9411764705882355]], every: 3s, in_a_row: 17, pause: 6.4ms}
events:
  - {at: 4.471005s, do: outage, region: ap}
  - {at: 5.690978s, do: back, region: ap}
  - {at: 8.048256s, do: outage, region: ap}
  - {at: 9.612215s, do: back, region: ap}
  - {at: 12.821446s, do: outage, region: ap}
  - {at: 14.036282s, do: back, region: ap}
  - {at: 17.543182s, do: outage, region: ap}
  - {at: 19.137764s, do: back, region: ap}
  - {at: 21.466498s, do: outage, region: ap}
  - {at: 22.957288s, do: back, region: ap}
  - {at: 25.943647s, do: outage, region: ap}
  - {at: 27.67143s, do: back, region: ap}
  - {at: 30.009886s, do: outage, region: ap}
  - {at: 31.30469s, do: back, region: ap}
  - {at: 34.249328s, do: outage, region: ap}
  - {at: 35.647481s, do: back, region: ap}
  - {at: 38.645162s, do: outage, region: ap}
  - {at: 40.127022s, do: back, region: ap}
  - {at: 43.104565s, do: outage, region: ap}
  - {at: 44.963282s, do: back, region: ap}
  - {at: 5.784619s, do: outage, region: ap}
  - {at: 2m5.784619s, do: back, region: ap}
  - {at: 9.806566s, do: outage, region: ap}
  - {at: 29.806566s, do: back, region: ap}
  - {at: 10.232686s, do: outage, region: eu}
  - {at: 30.232686s, do: back, region: eu}
heal: 2m48s
final:
  - {region: ap, key: "client=ann", steady: 4.58946541199068}
  - {region: ap, key: "client=bob", steady: 0.5999254987630405}
  - {region: eu, key: "client=ann", steady: 5.747553132560974}
  - {region: eu, key: "client=bob", steady: 1.9686526136515035}
  - {region: us, key: "client=ann", steady: 0.12431064833254002}
  - {region: us, key: "client=bob", steady: 1.8271706198649404}
