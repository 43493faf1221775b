name: "random world"
about: "a stranded account expired with its unplaced refunds, which the auditor did not expect"
seed: 77303264
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.1}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 204, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
    - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 3, agents: 1}
  - {name: sa, weight: 1, agents: 1}
network: {delay: 20ms, jitter: 80ms, loss: 0.16309928764916934, duplicate: 0.012466183856038959}
log: {commit: 5ms, jitter: 300ms, lost: 0.024653259696941678, unknown: 0.15297184949127707}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, loyal: 0.6894698058910727, lost_replies: 0.08355686470097967, edits: 15s, limits: 8s, nonsense: 0.5}
company: true
explore: true
features:
  - "a company"
  - "agents that stop as planned"
  - "budgets"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "fixed windows"
  - "imported balances"
  - "lines that are lost unnoticed"
  - "local-first budgets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "merged accounts"
  - "meters"
  - "on_store_failure: deny"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "prepaid budgets"
  - "probes of budgets"
  - "refunds without a reservation"
  - "removed records"
  - "renewals"
  - "repeated messages"
  - "steady demand after the healing"
  - "temporary limits"
  - "top-ups that are taken back"
wake_after: 22s
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: sa, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.9}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 612, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 209, quota: {algorithm: fixed_window, standing_share: 0.1, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 612, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.6}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 102, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: allow, on_disconnect: allow}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: fixed_window, on_store_failure: deny, standing_share: 0.3}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 20, quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: allow, on_disconnect: allow, enforcement: local_first}}}
      - {key: model, rate_limit: {unit: day, quota: {meter: true}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.12605947274483903}
  - {region: ap, key: "client=bob", steady: 0.03276533912897076}
  - {region: eu, key: "client=ann", steady: 0.0024822344633348794}
  - {region: eu, key: "client=bob", steady: 0.06618750170380613}
  - {region: us, key: "client=ann", steady: 0.08168348288540994}
  - {region: us, key: "client=bob", steady: 0.03574140393930684}
  - {region: sa, key: "client=ann", steady: 0.10632397452576273}
  - {region: sa, key: "client=bob", steady: 0.09367431864245859}
