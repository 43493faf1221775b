name: "random world"
about: "Paid: as in remote-payment-without-the-store, in a long run"
seed: 190301340
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: sliding_window_log, on_store_failure: local_full}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 191, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: bob}}
  - {domain: api, descriptor: {user: eve}, override: 191/day}
  - {domain: api, descriptor: {user: eve}, override: 382/day, name: "user=eve-7"}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 2, agents: 2}
network: {delay: 20ms, jitter: 80ms, loss: 0.00926509586308216, duplicate: 0.08117512256700728, held: 0.046462748310692525}
faults: {loyal: 0.6456276074808522, partitions: 20m0s, steps: 1h0m0s, edits: 20m0s, limits: 11m12s}
explore: true
features:
  - "a region that joins"
  - "agents that stop as planned"
  - "budgets"
  - "callers who send in a row"
  - "changes of algorithm"
  - "changes of enforcement"
  - "changes of unit"
  - "clocks that are set"
  - "crowds that share a rate"
  - "days that pass at once"
  - "edits of rules and weights"
  - "hours instead of a minute"
  - "late costs of budgets"
  - "leaders with wrong clocks"
  - "lost messages"
  - "lowered rates"
  - "meters"
  - "on_store_failure: local_full"
  - "overrides of budgets"
  - "partitions"
  - "repeated messages"
  - "settlements of rates"
  - "sliding windows"
  - "slow stores"
  - "steady demand after the healing"
  - "temporary limits"
  - "two agents in each region"
wake_after: 35s
settle: 5s
duration: 3h29m55s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.0003333333333333333], [7m0s, 0.0003333333333333333], [7m0s, 0.6666666666666666], [7m10s, 0.6666666666666666]], every: 7m10s, cost: [1, 10], afterwards: settle, in_a_row: 12, pause: 1.6ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.0008], [7m0s, 0.0008], [7m0s, 1.6], [7m10s, 1.6]], every: 7m10s, cost: [1, 3], in_a_row: 5, pause: 6.4ms}
  - {region: eu, key: "client=ann", points: [[0s, 0.0013333333333333333], [7m0s, 0.0013333333333333333], [7m0s, 2.6666666666666665], [7m10s, 2.6666666666666665]], every: 7m10s, cost: [1, 10], afterwards: settle, in_a_row: 3, pause: 100µs}
  - {region: eu, key: "client=bob", points: [[0s, 0.00028571428571428574], [7m0s, 0.00028571428571428574], [7m0s, 0.5714285714285714], [7m10s, 0.5714285714285714]], every: 7m10s, in_a_row: 14, pause: 400µs}
events:
  - {at: 20s, do: join, region: eu}
  - {at: 9m28.762265s, do: cut, region: eu}
  - {at: 47m55.968871s, do: mend, region: eu}
  - {at: 2m33.847099s, do: cut, region: eu}
  - {at: 24m21.777975s, do: mend, region: eu}
  - {at: 1h19m45.186599s, do: outage, region: eu}
  - {at: 1h52m7.041514s, do: back, region: eu}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 6, quota: {algorithm: fixed_window, enforcement: strict, on_store_failure: local_full, standing_share: 0.1}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 191, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 217, quota: {algorithm: fixed_window, standing_share: 0.8, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: sliding_window_log, enforcement: strict, on_store_failure: local_full, standing_share: 0.4}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 573, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 2, requests_per_unit: 20, quota: {algorithm: fixed_window, enforcement: per_region, on_store_failure: local_full}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 191, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 1, quota: {algorithm: sliding_window_log, enforcement: per_region, on_store_failure: local_full}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 19, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 2h59m55s
final:
  - {region: ap, key: "client=ann", steady: 0.005876212893519406}
  - {region: ap, key: "client=bob", steady: 0.03024024949984757}
  - {region: eu, key: "client=ann", steady: 0.0070669405041700545}
  - {region: eu, key: "client=bob", steady: 0.01255492271132067}
