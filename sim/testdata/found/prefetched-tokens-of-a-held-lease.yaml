name: "random world"
about: "the checker forgot a held lease as soon as its store was lost, although tokens prefetched from it last 100 ms"
seed: 400010362
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.3, on_disconnect: hold, burst: 200}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 40/second}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
network: {jitter: 2.5s, loss: 0.05022490574953996, duplicate: 0.05074183826499969, late: 0.0940483653510729}
log: {jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.48043783627651326, resets: 10s, edits: 5s, limits: 24s, nonsense: 1}
prefetch: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "an outage of minutes"
  - "drifting clocks"
  - "edits of rules and weights"
  - "failovers to lagging replicas"
  - "late messages"
  - "lost messages"
  - "on_disconnect: hold"
  - "on_store_failure by default"
  - "overrides"
  - "own rates"
  - "planners that talk nonsense"
  - "prefetching"
  - "raised rates"
  - "repeated messages"
  - "stores that lose data"
  - "temporary limits"
settle: 0s
duration: 2m48s
load:
  - {points: [[0s, 2], [1s, 2], [1s, 300], [3s, 300]], every: 3s}
events:
  - {at: 20.864606s, do: outage, region: ap}
  - {at: 2m20.864606s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 400, quota: {algorithm: token_bucket, standing_share: 0.9, on_disconnect: hold, burst: 400}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 400, quota: {algorithm: token_bucket, standing_share: 0, on_disconnect: hold, burst: 400}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 200, quota: {algorithm: token_bucket, standing_share: 0.8, on_disconnect: hold, burst: 200}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2000, quota: {algorithm: token_bucket, standing_share: 0.4, on_disconnect: hold, burst: 2000}}}
