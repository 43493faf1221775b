name: "random world"
about: "a shadow rule charged a budget from memory, and the checker took a look under the older rules for its check"
seed: 332000942
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 4, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 162, quota: {algorithm: fixed_window, align: epoch, standing_share: 0, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 2, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 2ms}
log: {commit: 5ms, jitter: 300ms}
faults: {loyal: 0.516588971046912, partitions: 15s, outages: 10s, frozen: 0.5, nonsense: 1}
company: true
explore: true
features:
  - "a company"
  - "anchors"
  - "budgets"
  - "callers who send in a row"
  - "crowds that share a rate"
  - "days that pass at once"
  - "early refunds and copies of settlements"
  - "edits of a tariff"
  - "erasures"
  - "frozen clocks"
  - "idle regions"
  - "imported balances"
  - "leaders with wrong clocks"
  - "local-first tariffs"
  - "no faults that lose charges"
  - "on_store_failure by default"
  - "partitions"
  - "planners that talk nonsense"
  - "prepaid budgets"
  - "removed records"
  - "renewals"
  - "resets of customers"
  - "rushes during a rename"
  - "settlement marks that can be lost"
  - "sliding windows"
  - "stalls of stores with two agents"
  - "steady demand after the healing"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
wake_after: 22s
settle: 5s
duration: 1m48s
load:
  - {region: us, key: "client=ann", points: [[0s, 0.18181818181818182], [15s, 0.18181818181818182], [15s, 4.545454545454546], [15.5s, 4.545454545454546]], every: 15.5s, in_a_row: 11, pause: 6.4ms}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 15.78358695008882}
  - {region: ap, key: "client=bob", steady: 10.513481457770963}
  - {region: eu, key: "client=bob", steady: 9.475866136403075}
  - {region: us, key: "client=ann", steady: 16.438133270098938}
  - {region: us, key: "client=bob", steady: 2.1287820471419816}
