name: "random world"
about: "the books' clock is ahead when an edit gives one plan the former limit of another"
seed: 203000326
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0, burst: 40}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: local}}}
    - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: local, counter: plan}}}]}
    - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: local, counter: plan}}}]}
    - {key: answer, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {plan: free, user: ann}}
  - {domain: api, descriptor: {plan: paid, user: ann}}
  - {domain: api, descriptor: {user: eve}, override: 91/day}
  - {domain: api, descriptor: {user: eve}, override: 182/day, name: "user=eve-7"}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 80ms, duplicate: 0.22986274360739872}
log: {lost: 0.015118968556398006, unknown: 0.09980645531709026}
clocks: {drift_ppm: 4900}
faults: {elections: 3s, edits: 5s, limits: 8s, nonsense: 0.5}
explore: true
features:
  - "budgets"
  - "costs: before and after"
  - "crowds that share a rate"
  - "days that pass at once"
  - "drifting clocks"
  - "edits of rules and weights"
  - "elections"
  - "idle regions"
  - "leaders with wrong clocks"
  - "lines that are lost unnoticed"
  - "lost proposals"
  - "on_store_failure by default"
  - "overrides of budgets"
  - "planners that talk nonsense"
  - "planners that wish at random"
  - "plans with one counter"
  - "rates that are removed and come back"
  - "repeated messages"
  - "temporary limits"
wake_after: 22s
settle: 5s
duration: 49s
load:
  - {region: ap, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
  - {region: eu, key: "client=bob", points: [[0s, 2], [15s, 2], [15s, 50], [15.5s, 50]], every: 15.5s, cost: [1, 15]}
edits:
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.4, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 819, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: usr, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.9, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.3, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 273, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 91, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.5, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
  - |
    domain: api
    descriptors:
      - {key: cleint, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: token_bucket, standing_share: 0.2, burst: 40}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: day, requests_per_unit: 70, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local}}}
      - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local, counter: plan}}}]}
      - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: day, requests_per_unit: 135, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local, counter: plan}}}]}
      - {key: answer, rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: day, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: day, requests_per_unit: 45, quota: {algorithm: fixed_window, align: epoch, standing_share: 0.8, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: day, quota: {meter: true, costs: before}}}
heal: 48s
final: []
