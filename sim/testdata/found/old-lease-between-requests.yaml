name: "random world"
about: "a lease of a higher limit came and went between two requests, after the limit was lowered"
seed: 2003120
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.9, burst: 10}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 172, quota: {algorithm: sliding_window_log, standing_share: 0, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, loss: 0.036912006923768885, duplicate: 0.09859382512837553}
log: {commit: 5ms, jitter: 1ms, lost: 0.021979191286453162}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.26696402701526145, resets: 4h0m0s, outages: 2h0m0s, lost_replies: 0.09340399073104359, steps: 1h0m0s, nonsense: 0.00905616592266054}
prefetch: true
explore: true
features:
  - "agents that stop as planned"
  - "budgets"
  - "clocks that are set"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "hours instead of a minute"
  - "idle regions"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "on_store_failure: deny"
  - "own rates"
  - "planners that talk nonsense"
  - "prefetching"
  - "refunds of budgets"
  - "refunds of rates"
  - "repeated messages"
  - "resets of budgets"
  - "steady demand after the healing"
  - "store outages"
  - "stores that lose data"
  - "two agents in each region"
wake_after: 22s
settle: 0s
duration: 2h1m0s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m2s, 8]], every: 7m2s, cost: [1, 10], afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m2s, 8]], every: 7m2s, cost: [1, 10], afterwards: refund}
  - {region: us, key: "client=ann", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m2s, 8]], every: 7m2s, cost: [1, 10], afterwards: refund}
  - {region: us, key: "client=bob", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m2s, 8]], every: 7m2s}
events:
  - {at: 1h4m58.472421s, do: cut, region: us}
  - {at: 1h26m46.486633s, do: mend, region: us}
  - {at: 32m34.891986s, do: outage, region: eu}
  - {at: 1h5m18.077854s, do: back, region: eu}
  - {at: 45m10.640711s, do: outage, region: ap}
  - {at: 50m28.514897s, do: back, region: ap}
heal: 2h0m0s
final:
  - {region: ap, key: "client=ann", steady: 0.7835513047811407}
  - {region: ap, key: "client=bob", steady: 1.8424113088254586}
  - {region: eu, key: "client=ann", steady: 1.864027711715126}
