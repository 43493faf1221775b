# generated from seed 440024530 at commit devel
name: "random world"
about: "an agent repeated a denial from the end of a shortened sleep, and the auditor judged it anew"
seed: 440024530
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: sliding_window_log, standing_share: 0.3}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 30/minute}
regions:
  - {name: ap, weight: 3, agents: 7}
network: {delay: 75ms, jitter: 80ms, duplicate: 0.21568579071643862}
log: {commit: 5ms, jitter: 1ms}
faults: {outages: 10s, lost_replies: 0.0913868648552757, nonsense: 1}
features:
  - "a single region"
  - "a store that flaps"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides"
  - "planners that talk nonsense"
  - "repeated messages"
  - "sliding windows"
  - "steady customers through outages"
  - "store outages"
  - "up to twelve agents in a region"
wake_after: 35s
settle: 0s
duration: 48s
load:
  - {points: [[0s, 2], [1s, 2], [1s, 50], [3s, 50]], every: 3s}
events:
  - {at: 5.690516s, do: outage, region: ap}
  - {at: 7.455113s, do: back, region: ap}
  - {at: 7.677354s, do: outage, region: ap}
  - {at: 9.005343s, do: back, region: ap}
  - {at: 9.155763s, do: outage, region: ap}
  - {at: 10.391401s, do: back, region: ap}
  - {at: 10.543468s, do: outage, region: ap}
  - {at: 11.755758s, do: back, region: ap}
  - {at: 11.953099s, do: outage, region: ap}
  - {at: 13.645995s, do: back, region: ap}
  - {at: 13.879792s, do: outage, region: ap}
  - {at: 15.063907s, do: back, region: ap}
  - {at: 15.233915s, do: outage, region: ap}
  - {at: 16.736147s, do: back, region: ap}
  - {at: 16.95339s, do: outage, region: ap}
  - {at: 18.300291s, do: back, region: ap}
  - {at: 18.498912s, do: outage, region: ap}
  - {at: 19.758336s, do: back, region: ap}
  - {at: 19.938936s, do: outage, region: ap}
  - {at: 21.233073s, do: back, region: ap}
  - {at: 21.404455s, do: outage, region: ap}
  - {at: 23.185453s, do: back, region: ap}
  - {at: 23.398669s, do: outage, region: ap}
  - {at: 25.026277s, do: back, region: ap}
  - {at: 25.231144s, do: outage, region: ap}
  - {at: 27.062966s, do: back, region: ap}
  - {at: 27.227433s, do: outage, region: ap}
  - {at: 28.767275s, do: back, region: ap}
  - {at: 28.936252s, do: outage, region: ap}
  - {at: 30.706989s, do: back, region: ap}
  - {at: 30.882677s, do: outage, region: ap}
  - {at: 32.490579s, do: back, region: ap}
  - {at: 32.688421s, do: outage, region: ap}
  - {at: 34.556931s, do: back, region: ap}
  - {at: 34.723819s, do: outage, region: ap}
  - {at: 36.235941s, do: back, region: ap}
  - {at: 36.430032s, do: outage, region: ap}
  - {at: 37.6517s, do: back, region: ap}
  - {at: 37.871534s, do: outage, region: ap}
  - {at: 39.549185s, do: back, region: ap}
  - {at: 39.781266s, do: outage, region: ap}
  - {at: 41.223353s, do: back, region: ap}
  - {at: 41.381353s, do: outage, region: ap}
  - {at: 42.749369s, do: back, region: ap}
  - {at: 42.965428s, do: outage, region: ap}
  - {at: 44.358251s, do: back, region: ap}
  - {at: 44.602717s, do: outage, region: ap}
  - {at: 46.452953s, do: back, region: ap}
