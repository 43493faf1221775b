# generated from seed 420000038 at commit 963c807d826a
name: "random world"
about: "nonsense enlarged the lease of a fixed window without tokens, and the auditor held the tally to them"
seed: 420000038
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 6}
network: {delay: 1ms, jitter: 2ms, duplicate: 0.18062573273375596}
log: {commit: 5ms, jitter: 40ms}
faults: {outages: 10s, lost_replies: 0.04364532582018024, nonsense: 0.5}
features:
  - "a single region"
  - "a store that flaps"
  - "agents that renew every second"
  - "an outage of minutes"
  - "failovers to complete replicas"
  - "fixed windows"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "repeated messages"
  - "steady customers through outages"
  - "store outages"
  - "up to twelve agents in a region"
wake_after: 22s
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
events:
  - {at: 5.231003s, do: outage, region: ap}
  - {at: 6.134118s, do: back, region: ap}
  - {at: 6.37211s, do: outage, region: ap}
  - {at: 7.330662s, do: back, region: ap}
  - {at: 7.555628s, do: outage, region: ap}
  - {at: 8.641328s, do: back, region: ap}
  - {at: 8.846043s, do: outage, region: ap}
  - {at: 10.022842s, do: back, region: ap}
  - {at: 10.192633s, do: outage, region: ap}
  - {at: 11.030779s, do: back, region: ap}
  - {at: 11.187563s, do: outage, region: ap}
  - {at: 12.271023s, do: back, region: ap}
  - {at: 12.51831s, do: outage, region: ap}
  - {at: 13.480782s, do: back, region: ap}
  - {at: 13.657501s, do: outage, region: ap}
  - {at: 14.487767s, do: back, region: ap}
  - {at: 14.686667s, do: outage, region: ap}
  - {at: 15.624709s, do: back, region: ap}
  - {at: 15.871028s, do: outage, region: ap}
  - {at: 16.829191s, do: back, region: ap}
  - {at: 17.001774s, do: outage, region: ap}
  - {at: 18.152242s, do: back, region: ap}
  - {at: 18.313565s, do: outage, region: ap}
  - {at: 19.259612s, do: back, region: ap}
  - {at: 19.508067s, do: outage, region: ap}
  - {at: 20.614994s, do: back, region: ap}
  - {at: 20.860007s, do: outage, region: ap}
  - {at: 21.904301s, do: back, region: ap}
  - {at: 22.115503s, do: outage, region: ap}
  - {at: 23.298895s, do: back, region: ap}
  - {at: 23.546013s, do: outage, region: ap}
  - {at: 24.768023s, do: back, region: ap}
  - {at: 24.998871s, do: outage, region: ap}
  - {at: 26.155192s, do: back, region: ap}
  - {at: 26.308792s, do: outage, region: ap}
  - {at: 27.18997s, do: back, region: ap}
  - {at: 27.346307s, do: outage, region: ap}
  - {at: 28.181792s, do: back, region: ap}
  - {at: 28.371625s, do: outage, region: ap}
  - {at: 29.490282s, do: back, region: ap}
  - {at: 29.716749s, do: outage, region: ap}
  - {at: 30.822837s, do: back, region: ap}
  - {at: 31.024136s, do: outage, region: ap}
  - {at: 32.2409s, do: back, region: ap}
  - {at: 32.472832s, do: outage, region: ap}
  - {at: 33.464435s, do: back, region: ap}
  - {at: 33.617118s, do: outage, region: ap}
  - {at: 34.790949s, do: back, region: ap}
  - {at: 34.954517s, do: outage, region: ap}
  - {at: 35.733659s, do: back, region: ap}
  - {at: 35.910106s, do: outage, region: ap}
  - {at: 37.12822s, do: back, region: ap}
  - {at: 37.315234s, do: outage, region: ap}
  - {at: 38.247979s, do: back, region: ap}
  - {at: 38.456624s, do: outage, region: ap}
  - {at: 39.240642s, do: back, region: ap}
  - {at: 39.464385s, do: outage, region: ap}
  - {at: 40.30932s, do: back, region: ap}
  - {at: 40.501384s, do: outage, region: ap}
  - {at: 41.748976s, do: back, region: ap}
  - {at: 41.968611s, do: outage, region: ap}
  - {at: 42.841328s, do: back, region: ap}
  - {at: 43.023347s, do: outage, region: ap}
  - {at: 43.896183s, do: back, region: ap}
  - {at: 44.097627s, do: outage, region: ap}
  - {at: 44.922036s, do: back, region: ap}
  - {at: 45.163587s, do: outage, region: ap}
  - {at: 45.984203s, do: back, region: ap}
  - {at: 18.186633s, do: outage, region: ap}
  - {at: 2m18.186633s, do: back, region: ap}
