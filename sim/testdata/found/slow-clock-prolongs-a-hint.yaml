name: "random world"
about: "a store's slow clock kept a hint for hours after a skipped month had ended"
seed: 352002960
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: day, requests_per_unit: 500, quota: {algorithm: token_bucket, standing_share: 0.9, on_disconnect: hold, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 1, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 2ms, late: 0.010524161546403885}
log: {commit: 1ms, jitter: 40ms, lost: 0.03354373924792669}
clocks: {drift_ppm: 4900}
faults: {loyal: 0.5581641000725569, resets: 1h0m0s, lost_replies: 0.05061082213896269}
company: true
features:
  - "a company"
  - "a meter of final costs"
  - "anchors"
  - "changes of plan"
  - "customers with their own limits"
  - "days that pass at once"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of what a meter counts"
  - "edits that strand accounts"
  - "erasures"
  - "hours instead of a minute"
  - "idle regions"
  - "late messages"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "on_store_failure by default"
  - "rates by the day"
  - "refunds of rates"
  - "refunds without a reservation"
  - "removed records"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "slow stores"
  - "stalls of stores with two agents"
  - "stores that lose data"
  - "stores that pause"
  - "two agents in each region"
settle: 5s
duration: 2h0m15s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m5s, 8]], every: 17m5s, afterwards: refund}
  - {region: eu, key: "client=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m5s, 8]], every: 17m5s, cost: [1, 3], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m5s, 8]], every: 17m5s, cost: [1, 3]}
  - {region: us, key: "client=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m5s, 8]], every: 17m5s, cost: [1, 3], afterwards: refund}
events:
  - {at: 1h7m8.770216s, do: cut, region: ap}
  - {at: 1h43m19.067519s, do: mend, region: ap}
heal: 1h59m55s
final: []
