name: "random world"
about: "a request counted as degraded although the store, which was catching up, had decided it"
seed: 352000121
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 600, quota: {algorithm: token_bucket, standing_share: 0, burst: 600}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {delay: 20ms, jitter: 80ms}
log: {commit: 5ms}
faults: {outages: 10s}
prefetch: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "on_store_failure by default"
  - "only stores fail"
  - "prefetching"
  - "slow stores"
  - "steady demand after the healing"
  - "store outages"
  - "stores that pause"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
events:
  - {at: 5.878337s, do: outage, region: ap}
  - {at: 6.917307s, do: back, region: ap}
  - {at: 7.119178s, do: outage, region: ap}
  - {at: 8.091475s, do: back, region: ap}
  - {at: 8.310003s, do: outage, region: ap}
  - {at: 9.12192s, do: back, region: ap}
  - {at: 9.306702s, do: outage, region: ap}
  - {at: 10.186773s, do: back, region: ap}
  - {at: 10.338708s, do: outage, region: ap}
  - {at: 11.116293s, do: back, region: ap}
  - {at: 11.315442s, do: outage, region: ap}
  - {at: 12.113647s, do: back, region: ap}
  - {at: 12.361697s, do: outage, region: ap}
  - {at: 13.609148s, do: back, region: ap}
  - {at: 13.790661s, do: outage, region: ap}
  - {at: 14.922111s, do: back, region: ap}
  - {at: 15.076892s, do: outage, region: ap}
  - {at: 16.180852s, do: back, region: ap}
  - {at: 16.347064s, do: outage, region: ap}
  - {at: 17.408163s, do: back, region: ap}
  - {at: 17.573301s, do: outage, region: ap}
  - {at: 18.568929s, do: back, region: ap}
  - {at: 18.796874s, do: outage, region: ap}
  - {at: 19.603567s, do: back, region: ap}
  - {at: 19.834125s, do: outage, region: ap}
  - {at: 20.690602s, do: back, region: ap}
  - {at: 20.874729s, do: outage, region: ap}
  - {at: 21.909712s, do: back, region: ap}
  - {at: 22.117708s, do: outage, region: ap}
  - {at: 23.091583s, do: back, region: ap}
  - {at: 23.287456s, do: outage, region: ap}
  - {at: 24.387616s, do: back, region: ap}
  - {at: 24.561468s, do: outage, region: ap}
  - {at: 25.459921s, do: back, region: ap}
  - {at: 25.649865s, do: outage, region: ap}
  - {at: 26.72366s, do: back, region: ap}
  - {at: 26.895196s, do: outage, region: ap}
  - {at: 27.74855s, do: back, region: ap}
  - {at: 27.920928s, do: outage, region: ap}
  - {at: 28.939s, do: back, region: ap}
  - {at: 29.157296s, do: outage, region: ap}
  - {at: 30.261107s, do: back, region: ap}
  - {at: 30.415692s, do: outage, region: ap}
  - {at: 31.228324s, do: back, region: ap}
  - {at: 31.421892s, do: outage, region: ap}
  - {at: 32.612417s, do: back, region: ap}
  - {at: 32.84173s, do: outage, region: ap}
  - {at: 34.01048s, do: back, region: ap}
  - {at: 34.216624s, do: outage, region: ap}
  - {at: 35.114976s, do: back, region: ap}
  - {at: 35.279061s, do: outage, region: ap}
  - {at: 36.16992s, do: back, region: ap}
  - {at: 36.393283s, do: outage, region: ap}
  - {at: 37.220654s, do: back, region: ap}
  - {at: 37.386574s, do: outage, region: ap}
  - {at: 38.619243s, do: back, region: ap}
  - {at: 38.777174s, do: outage, region: ap}
  - {at: 39.689238s, do: back, region: ap}
  - {at: 39.920039s, do: outage, region: ap}
  - {at: 40.964842s, do: back, region: ap}
  - {at: 41.128872s, do: outage, region: ap}
  - {at: 42.254152s, do: back, region: ap}
  - {at: 42.4309s, do: outage, region: ap}
  - {at: 43.237713s, do: back, region: ap}
  - {at: 43.449616s, do: outage, region: ap}
  - {at: 44.66992s, do: back, region: ap}
  - {at: 44.843714s, do: outage, region: ap}
  - {at: 45.864029s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 802.303171573463}
  - {region: ap, key: "client=bob", steady: 139.8693285826119}
  - {region: eu, key: "client=ann", steady: 835.4036047316848}
  - {region: eu, key: "client=bob", steady: 107.49215300681439}
  - {region: us, key: "client=ann", steady: 803.7690994213842}
  - {region: us, key: "client=bob", steady: 242.8844653199337}
