# generated from seed 391000460 at commit 99cd2b25
name: "random world"
about: "a leader whose clock was ahead dated a copy from before a restore after it, so the restored books charged it"
seed: 391000460
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.3}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first}}}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, enforcement: local_first, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 2, agents: 2}
network: {jitter: 80ms, late: 0.0007942326746375251, held: 0.34980171489509526}
log: {commit: 5ms, jitter: 300ms, unknown: 0.011558579831286326}
clocks: {drift_ppm: 4900}
faults: {elections: 20m0s, loyal: 0.35565431808683823, resets: 1h0m0s, lost_replies: 0.00574837823372204, edits: 20m0s, nonsense: 0.0060825609471676515}
company: true
explore: true
features:
  - "a company"
  - "a meter of final costs"
  - "anchors"
  - "budgets"
  - "changes of plan"
  - "costs: before and after"
  - "customers with their own limits"
  - "days that pass at once"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "edits of rules and weights"
  - "edits that strand accounts"
  - "elections"
  - "erasures"
  - "failovers to lagging replicas"
  - "hours instead of a minute"
  - "imported balances"
  - "late messages"
  - "leaders with wrong clocks"
  - "local-first budgets"
  - "local-first tariffs"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "merged accounts"
  - "on_store_failure: local"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "planners that wish at random for customers"
  - "prepaid budgets"
  - "refunds without a reservation"
  - "removed records"
  - "resets of customers"
  - "restores of a backup"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "silent customers with low limits"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "stores that lose data"
  - "top-ups"
  - "top-ups that are taken back"
  - "two agents in each region"
  - "waiting callers"
settle: 0s
duration: 3h30m0s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m5s, 8]], every: 7m5s}
  - {region: ap, key: "client=bob", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m5s, 8]], every: 7m5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m5s, 8]], every: 7m5s}
  - {region: eu, key: "client=bob", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m5s, 8]], every: 7m5s}
  - {region: us, key: "client=ann", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m5s, 8]], every: 7m5s}
  - {region: us, key: "client=bob", points: [[0s, 0.004], [7m0s, 0.004], [7m0s, 8], [7m5s, 8]], every: 7m5s, cost: [1, 3]}
events:
  - {at: 53m17.845338s, do: cut, region: ap}
  - {at: 1h40m47.295013s, do: mend, region: ap}
  - {at: 7m15.788532s, do: outage, region: us}
  - {at: 16m51.23948s, do: back, region: us}
  - {at: 56m19.227933s, do: outage, region: us}
  - {at: 57m53.879342s, do: back, region: us}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.2}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 1, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 384, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 384, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 384, quota: {algorithm: fixed_window, standing_share: 0.5, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 5, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 17, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 12, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, enforcement: local_first, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 2, quota: {algorithm: sliding_window_log, on_store_failure: local, standing_share: 0.7}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 128, quota: {algorithm: sliding_window_log, standing_share: 0.4, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 3h0m0s
final:
  - {region: ap, key: "client=ann", steady: 0.041576503239248504}
  - {region: ap, key: "client=bob", steady: 0.007994335433247879}
  - {region: eu, key: "client=ann", steady: 0.04337486266862837}
  - {region: eu, key: "client=bob", steady: 0.03844363588531389}
  - {region: us, key: "client=ann", steady: 0.026741406355503743}
  - {region: us, key: "client=bob", steady: 0.0032949206119745333}
