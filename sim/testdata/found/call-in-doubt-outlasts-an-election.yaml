name: "random world"
about: "a call in doubt was refunded after a long outage, 14 minutes after the election that hid it"
seed: 352001380
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 10}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 49, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 49, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: allow, on_disconnect: allow, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 49, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: allow, on_disconnect: allow, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 1.5s, loss: 0.03632288338547517, duplicate: 0.05499131095430644, held: 0.41778279177292055}
log: {commit: 1ms, jitter: 40ms, lost: 0.007879787042301429}
faults: {elections: 2h0m0s, loyal: 0.6573971603855586, resets: 1h0m0s, outages: 2h0m0s, lost_replies: 0.06385335669335855, steps: 1h0m0s, edits: 2h0m0s, limits: 7m27s, nonsense: 0.0018929270619829374}
explore: true
features:
  - "budgets"
  - "callers who send in a row"
  - "clocks that are set"
  - "costs: before and after"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "edits of rules and weights"
  - "elections"
  - "hours instead of a minute"
  - "idle regions"
  - "lines that are lost unnoticed"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure by default"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "repeated messages"
  - "slow stores"
  - "store outages"
  - "stores that lose data"
  - "temporary limits"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 5s
duration: 1h59m56s
load:
  - {region: eu, key: "client=ann", points: [[0s, 0], [17m0s, 0], [17m0s, 0.42105263157894735], [17m5s, 0.42105263157894735]], every: 17m5s, in_a_row: 19, pause: 400µs}
  - {region: eu, key: "client=bob", points: [[0s, 0], [17m0s, 0], [17m0s, 0.4444444444444444], [17m5s, 0.4444444444444444]], every: 17m5s, cost: [1, 3], in_a_row: 18, pause: 100µs}
  - {region: us, key: "client=bob", points: [[0s, 0], [17m0s, 0], [17m0s, 1.6], [17m5s, 1.6]], every: 17m5s, cost: [1, 3], in_a_row: 5, pause: 6.4ms}
events:
  - {at: 7m32.590582s, do: cut, region: ap}
  - {at: 21m14.01404s, do: mend, region: ap}
  - {at: 27m59.291031s, do: cut, region: us}
  - {at: 1h4m19.348477s, do: mend, region: us}
  - {at: 1h15m55.514582s, do: outage, region: eu}
  - {at: 1h43m41.904197s, do: back, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 10, quota: {algorithm: token_bucket, standing_share: 0.4, burst: 1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 50, quota: {algorithm: token_bucket, standing_share: 0.6, burst: 5}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: token_bucket, standing_share: 0.8, burst: 10}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 147, quota: {algorithm: fixed_window, standing_share: 1, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 50, quota: {algorithm: token_bucket, standing_share: 0.9, burst: 5}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 49, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 49, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 49, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: allow, on_disconnect: allow, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
heal: 1h59m55s
final: []
