name: "random world"
about: "an agent without its store took the new share of a reset key, while the ledger reserved the old one"
seed: 85203220
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: hour, requests_per_unit: 20, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 76, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {guest: bob}, override: 100/second}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms, late: 0.000195307064522221, held: 0.6099906679921068}
log: {commit: 5ms, jitter: 300ms, unknown: 0.004942218585518854}
clocks: {drift_ppm: 4900}
faults: {outages: 30m0s, lost_replies: 0.028170374176903268, kills: 1h0m0s, steps: 1h0m0s, edits: 20m0s, nonsense: 0.00826834565295027}
explore: true
features:
  - "budgets"
  - "clocks that are set"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "hours instead of a minute"
  - "killed agents"
  - "late messages"
  - "lost proposals"
  - "lost replies of stores"
  - "meters"
  - "on_store_failure: local"
  - "overrides"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "probes of budgets"
  - "resets of rates"
  - "resets that are removed"
  - "sliding windows"
  - "slow stores"
  - "store outages"
settle: 5s
duration: 11h59m56s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s}
  - {region: ap, key: "guest=bob", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: eu, key: "guest=bob", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
events:
  - {at: 2h55m44.199285s, do: cut, region: ap}
  - {at: 3h0m51.702625s, do: mend, region: ap}
  - {at: 3h32m2.174596s, do: cut, region: eu}
  - {at: 3h44m35.777386s, do: mend, region: eu}
  - {at: 4m52.399401s, do: outage, region: ap}
  - {at: 1h53m31.261223s, do: back, region: ap}
  - {at: 5h16m18.333216s, do: outage, region: ap}
  - {at: 6h46m12.951222s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 20, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 228, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 199, quota: {algorithm: sliding_window_log, standing_share: 0.2, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 20, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.9}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 228, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 363, quota: {algorithm: sliding_window_log, standing_share: 1, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 20, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 76, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 112, quota: {algorithm: sliding_window_log, standing_share: 0.6, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: hour, requests_per_unit: 20, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 38, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 62, quota: {algorithm: sliding_window_log, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 11h59m55s
final: []
