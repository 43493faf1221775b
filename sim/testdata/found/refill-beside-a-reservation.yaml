name: "random world"
about: "a bucket refilled the tokens that it had reserved for a slow store, and then got them back as well"
seed: 343000064
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 3, agents: 6}
  - {name: eu, weight: 3, agents: 1}
network: {duplicate: 0.11998491756055091}
log: {commit: 1ms}
faults: {outages: 10s, lost_replies: 0.042853988365099176, nonsense: 0.5}
prefetch: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "prefetching"
  - "repeated messages"
  - "slow stores"
  - "store outages"
  - "stores that pause"
  - "up to twelve agents in a region"
settle: 0s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s, cost: [1, 2]}
events:
  - {at: 4.080332s, do: outage, region: ap}
  - {at: 4.938296s, do: back, region: ap}
  - {at: 5.121653s, do: outage, region: ap}
  - {at: 6.239024s, do: back, region: ap}
  - {at: 6.39957s, do: outage, region: ap}
  - {at: 7.494525s, do: back, region: ap}
  - {at: 7.738115s, do: outage, region: ap}
  - {at: 8.931533s, do: back, region: ap}
  - {at: 9.16988s, do: outage, region: ap}
  - {at: 10.229974s, do: back, region: ap}
  - {at: 10.387266s, do: outage, region: ap}
  - {at: 11.486s, do: back, region: ap}
  - {at: 11.729142s, do: outage, region: ap}
  - {at: 12.677216s, do: back, region: ap}
  - {at: 12.85221s, do: outage, region: ap}
  - {at: 13.849612s, do: back, region: ap}
  - {at: 14.000725s, do: outage, region: ap}
  - {at: 14.81295s, do: back, region: ap}
  - {at: 15.015191s, do: outage, region: ap}
  - {at: 15.956673s, do: back, region: ap}
  - {at: 16.153852s, do: outage, region: ap}
  - {at: 16.953908s, do: back, region: ap}
  - {at: 17.173386s, do: outage, region: ap}
  - {at: 18.195881s, do: back, region: ap}
  - {at: 18.443154s, do: outage, region: ap}
  - {at: 19.195987s, do: back, region: ap}
  - {at: 19.373453s, do: outage, region: ap}
  - {at: 20.235597s, do: back, region: ap}
  - {at: 20.475511s, do: outage, region: ap}
  - {at: 21.616076s, do: back, region: ap}
  - {at: 21.816129s, do: outage, region: ap}
  - {at: 22.993535s, do: back, region: ap}
  - {at: 23.228753s, do: outage, region: ap}
  - {at: 24.306235s, do: back, region: ap}
  - {at: 24.511207s, do: outage, region: ap}
  - {at: 25.703581s, do: back, region: ap}
  - {at: 25.924496s, do: outage, region: ap}
  - {at: 27.083106s, do: back, region: ap}
  - {at: 27.249219s, do: outage, region: ap}
  - {at: 28.323016s, do: back, region: ap}
  - {at: 28.561314s, do: outage, region: ap}
  - {at: 29.784046s, do: back, region: ap}
  - {at: 29.983704s, do: outage, region: ap}
  - {at: 30.872446s, do: back, region: ap}
  - {at: 31.082797s, do: outage, region: ap}
  - {at: 31.85985s, do: back, region: ap}
  - {at: 32.057632s, do: outage, region: ap}
  - {at: 32.984916s, do: back, region: ap}
  - {at: 33.188498s, do: outage, region: ap}
  - {at: 34.359902s, do: back, region: ap}
  - {at: 34.598058s, do: outage, region: ap}
  - {at: 35.707978s, do: back, region: ap}
  - {at: 35.902735s, do: outage, region: ap}
  - {at: 36.69593s, do: back, region: ap}
  - {at: 36.878297s, do: outage, region: ap}
  - {at: 37.636529s, do: back, region: ap}
  - {at: 37.831457s, do: outage, region: ap}
  - {at: 38.914455s, do: back, region: ap}
  - {at: 39.112677s, do: outage, region: ap}
  - {at: 40.334367s, do: back, region: ap}
  - {at: 40.54407s, do: outage, region: ap}
  - {at: 41.760549s, do: back, region: ap}
  - {at: 41.922572s, do: outage, region: ap}
  - {at: 43.100317s, do: back, region: ap}
  - {at: 43.294792s, do: outage, region: ap}
  - {at: 44.189135s, do: back, region: ap}
  - {at: 44.370973s, do: outage, region: ap}
  - {at: 45.16918s, do: back, region: ap}
  - {at: 45.329202s, do: outage, region: ap}
  - {at: 46.286786s, do: back, region: ap}
