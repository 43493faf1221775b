name: "random world"
about: "us keeps a released lease of a sliding window, so it admits by its standing share. The ledger has a limit of 0, which us has not adopted yet."
seed: 878001005
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_disconnect: deny}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 1.5s, loss: 0.011666774881332354, held: 0.8084165320108422}
log: {commit: 5ms, jitter: 1ms, lost: 0.17756018717001423, unknown: 0.07078943509634032}
clocks: {drift_ppm: 4900}
faults: {outages: 10s, edits: 5s, limits: 8s, nonsense: 1}
prefetch: true
explore: true
features:
  - "agents that renew every second"
  - "budgets"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "idle regions"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lost proposals"
  - "on_disconnect: deny"
  - "on_store_failure by default"
  - "own rates"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prefetching"
  - "probes of budgets"
  - "rates that are removed and come back"
  - "refunds of rates"
  - "resets of budgets"
  - "sliding windows"
  - "steady demand after the healing"
  - "store outages"
  - "temporary limits"
  - "temporary limits that expire"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 35s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 15]}
  - {region: us, key: "client=ann", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3], afterwards: refund}
  - {region: us, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [17s, 50]], every: 17s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_disconnect: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 69, quota: {algorithm: fixed_window, standing_share: 0.3, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_disconnect: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 57, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0, on_disconnect: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: local}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_disconnect: deny}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 71, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: local}}}
heal: 48s
final:
  - {region: ap, key: "client=bob", steady: 17.600356551336425}
  - {region: us, key: "client=ann", steady: 11.370128558918672}
