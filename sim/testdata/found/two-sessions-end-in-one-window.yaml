# generated from seed 430001715 at commit 5ab768252538
name: "random world"
about: "the slots of two ended sessions were merged with a payment's, so the tally lost them"
seed: 430001715
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 11}
network: {delay: 20ms, jitter: 80ms}
log: {commit: 5ms, jitter: 1ms}
faults: {outages: 10s, lost_replies: 0.018957344801848, nonsense: 0.5}
features:
  - "a single region"
  - "a store that flaps"
  - "agents that renew every second"
  - "failovers to complete replicas"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "sliding windows"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s}
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 3]}
events:
  - {at: 4.74529s, do: outage, region: ap}
  - {at: 5.854856s, do: back, region: ap}
  - {at: 6.087064s, do: outage, region: ap}
  - {at: 7.318034s, do: back, region: ap}
  - {at: 7.562024s, do: outage, region: ap}
  - {at: 8.759129s, do: back, region: ap}
  - {at: 8.92927s, do: outage, region: ap}
  - {at: 10.107289s, do: back, region: ap}
  - {at: 10.273305s, do: outage, region: ap}
  - {at: 11.27578s, do: back, region: ap}
  - {at: 11.433591s, do: outage, region: ap}
  - {at: 12.323226s, do: back, region: ap}
  - {at: 12.494248s, do: outage, region: ap}
  - {at: 13.531174s, do: back, region: ap}
  - {at: 13.758905s, do: outage, region: ap}
  - {at: 14.618952s, do: back, region: ap}
  - {at: 14.860404s, do: outage, region: ap}
  - {at: 15.642574s, do: back, region: ap}
  - {at: 15.826246s, do: outage, region: ap}
  - {at: 16.972993s, do: back, region: ap}
  - {at: 17.174372s, do: outage, region: ap}
  - {at: 18.125967s, do: back, region: ap}
  - {at: 18.276381s, do: outage, region: ap}
  - {at: 19.134118s, do: back, region: ap}
  - {at: 19.309558s, do: outage, region: ap}
  - {at: 20.242733s, do: back, region: ap}
  - {at: 20.431123s, do: outage, region: ap}
  - {at: 21.453282s, do: back, region: ap}
  - {at: 21.683958s, do: outage, region: ap}
  - {at: 22.849609s, do: back, region: ap}
  - {at: 23.031164s, do: outage, region: ap}
  - {at: 24.156117s, do: back, region: ap}
  - {at: 24.354945s, do: outage, region: ap}
  - {at: 25.224446s, do: back, region: ap}
  - {at: 25.388521s, do: outage, region: ap}
  - {at: 26.320388s, do: back, region: ap}
  - {at: 26.51057s, do: outage, region: ap}
  - {at: 27.430437s, do: back, region: ap}
  - {at: 27.615383s, do: outage, region: ap}
  - {at: 28.686264s, do: back, region: ap}
  - {at: 28.904632s, do: outage, region: ap}
  - {at: 30.031314s, do: back, region: ap}
  - {at: 30.271899s, do: outage, region: ap}
  - {at: 31.218457s, do: back, region: ap}
  - {at: 31.405521s, do: outage, region: ap}
  - {at: 32.426194s, do: back, region: ap}
  - {at: 32.652194s, do: outage, region: ap}
  - {at: 33.446483s, do: back, region: ap}
  - {at: 33.617307s, do: outage, region: ap}
  - {at: 34.739387s, do: back, region: ap}
  - {at: 34.953041s, do: outage, region: ap}
  - {at: 36.037372s, do: back, region: ap}
  - {at: 36.239149s, do: outage, region: ap}
  - {at: 37.058894s, do: back, region: ap}
  - {at: 37.306811s, do: outage, region: ap}
  - {at: 38.085327s, do: back, region: ap}
  - {at: 38.286343s, do: outage, region: ap}
  - {at: 39.043021s, do: back, region: ap}
  - {at: 39.275725s, do: outage, region: ap}
  - {at: 40.368182s, do: back, region: ap}
  - {at: 40.527363s, do: outage, region: ap}
  - {at: 41.726017s, do: back, region: ap}
  - {at: 41.958264s, do: outage, region: ap}
  - {at: 42.876447s, do: back, region: ap}
  - {at: 43.071392s, do: outage, region: ap}
  - {at: 44.175692s, do: back, region: ap}
  - {at: 44.392602s, do: outage, region: ap}
  - {at: 45.339347s, do: back, region: ap}
  - {at: 45.526395s, do: outage, region: ap}
  - {at: 46.301766s, do: back, region: ap}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 3.0042214005591292}
  - {region: ap, key: "client=bob", steady: 2.0024759678869555}
