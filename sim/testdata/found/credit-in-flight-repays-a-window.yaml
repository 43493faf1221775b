name: "random world"
about: "the only agent of a region is replaced while a credit is on its way to a sliding window in debt"
seed: 883000916
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: minute, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0, weights: {ap: 4, eu: 1}}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local}}}
    - {key: answer, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, costs: after}}}
    - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
    - {key: upload, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, costs: before}}}
    - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
    - {key: budget_unset, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local}}, dialect: envoyproxy}
    - {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}, dialect: envoyproxy}
    - {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log}}, dialect: envoyproxy}
    - {key: budget_before, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, costs: before}}, dialect: envoyproxy}
    - {key: meter_before, rate_limit: {unit: month, quota: {meter: true, costs: before}}, dialect: envoyproxy}
    - {key: rate_before, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: before}}, dialect: envoyproxy}
    - {key: budget_after, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.9, on_store_failure: local, costs: after}}, dialect: envoyproxy}
    - {key: meter_after, rate_limit: {unit: month, quota: {meter: true, costs: after}}, dialect: envoyproxy}
    - {key: rate_after, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: after}}, dialect: envoyproxy}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {client: partner}}
regions:
  - {name: ap, weight: 2, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 1, agents: 1}
  - {name: sa, weight: 2, agents: 1}
network: {delay: 20ms, jitter: 1.5s, loss: 0.07916154635249, duplicate: 0.012345160098514918, late: 0.04422283175196437, held: 0.6806312208009624}
log: {commit: 1ms, unknown: 0.18027037812911545}
faults: {loyal: 0.1521219279490419, partitions: 15s, resets: 10s, kills: 10s, edits: 15s}
explore: true
features:
  - "agents that renew every second"
  - "agents that stop as planned"
  - "budgets"
  - "changes of unit"
  - "costs: before and after"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "edits of rules and weights"
  - "failovers to lagging replicas"
  - "fixed windows"
  - "gateways"
  - "gateways in the envoyproxy dialect"
  - "killed agents"
  - "late messages"
  - "lost messages"
  - "lost proposals"
  - "lowered rates"
  - "on_store_failure by default"
  - "partitions"
  - "repeated messages"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that lose data"
  - "stores that pause"
  - "waiting callers"
  - "weights in a rule"
settle: 5s
duration: 2m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: ap, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: eu, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: us, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
  - {region: us, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 15]}
  - {region: sa, key: "client=ann", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s}
  - {region: sa, key: "client=bob", points: [[0s, 2], [5s, 2], [5s, 50], [5.5s, 50]], every: 5.5s, cost: [1, 3]}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 2, requests_per_unit: 30, quota: {algorithm: fixed_window, standing_share: 0.8, weights: {ap: 4, eu: 1}}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 217, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
      - {key: budget_unset, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local}}, dialect: envoyproxy}
      - {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}, dialect: envoyproxy}
      - {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log}}, dialect: envoyproxy}
      - {key: budget_before, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, costs: before}}, dialect: envoyproxy}
      - {key: meter_before, rate_limit: {unit: month, quota: {meter: true, costs: before}}, dialect: envoyproxy}
      - {key: rate_before, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: before}}, dialect: envoyproxy}
      - {key: budget_after, rate_limit: {unit: month, requests_per_unit: 129, quota: {algorithm: fixed_window, standing_share: 0.4, on_store_failure: local, costs: after}}, dialect: envoyproxy}
      - {key: meter_after, rate_limit: {unit: month, quota: {meter: true, costs: after}}, dialect: envoyproxy}
      - {key: rate_after, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: after}}, dialect: envoyproxy}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, requests_per_unit: 30, quota: {algorithm: fixed_window, standing_share: 0.5, weights: {ap: 4, eu: 1}}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
      - {key: budget_unset, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local}}, dialect: envoyproxy}
      - {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}, dialect: envoyproxy}
      - {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log}}, dialect: envoyproxy}
      - {key: budget_before, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, costs: before}}, dialect: envoyproxy}
      - {key: meter_before, rate_limit: {unit: month, quota: {meter: true, costs: before}}, dialect: envoyproxy}
      - {key: rate_before, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: before}}, dialect: envoyproxy}
      - {key: budget_after, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.7, on_store_failure: local, costs: after}}, dialect: envoyproxy}
      - {key: meter_after, rate_limit: {unit: month, quota: {meter: true, costs: after}}, dialect: envoyproxy}
      - {key: rate_after, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: after}}, dialect: envoyproxy}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 30, quota: {algorithm: fixed_window, standing_share: 0.1, weights: {ap: 4, eu: 1}}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local}}}
      - {key: user, value: ann, rate_limit: {unit: month, requests_per_unit: 334, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
      - {key: budget_unset, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local}}, dialect: envoyproxy}
      - {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}, dialect: envoyproxy}
      - {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log}}, dialect: envoyproxy}
      - {key: budget_before, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, costs: before}}, dialect: envoyproxy}
      - {key: meter_before, rate_limit: {unit: month, quota: {meter: true, costs: before}}, dialect: envoyproxy}
      - {key: rate_before, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: before}}, dialect: envoyproxy}
      - {key: budget_after, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.6, on_store_failure: local, costs: after}}, dialect: envoyproxy}
      - {key: meter_after, rate_limit: {unit: month, quota: {meter: true, costs: after}}, dialect: envoyproxy}
      - {key: rate_after, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: after}}, dialect: envoyproxy}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: minute, unit_multiplier: 3, requests_per_unit: 60, quota: {algorithm: fixed_window, standing_share: 0.9, weights: {ap: 4, eu: 1}}}}
      - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
      - {key: user, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: local}}}
      - {key: answer, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: local, costs: after}}}
      - {key: answer_meter, rate_limit: {unit: month, quota: {meter: true, costs: after}}}
      - {key: upload, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: local, costs: before}}}
      - {key: upload_meter, rate_limit: {unit: month, quota: {meter: true, costs: before}}}
      - {key: budget_unset, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: local}}, dialect: envoyproxy}
      - {key: meter_unset, rate_limit: {unit: month, quota: {meter: true}}, dialect: envoyproxy}
      - {key: rate_unset, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log}}, dialect: envoyproxy}
      - {key: budget_before, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: local, costs: before}}, dialect: envoyproxy}
      - {key: meter_before, rate_limit: {unit: month, quota: {meter: true, costs: before}}, dialect: envoyproxy}
      - {key: rate_before, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: before}}, dialect: envoyproxy}
      - {key: budget_after, rate_limit: {unit: month, requests_per_unit: 387, quota: {algorithm: fixed_window, standing_share: 0.2, on_store_failure: local, costs: after}}, dialect: envoyproxy}
      - {key: meter_after, rate_limit: {unit: month, quota: {meter: true, costs: after}}, dialect: envoyproxy}
      - {key: rate_after, rate_limit: {unit: minute, requests_per_unit: 200, quota: {algorithm: sliding_window_log, costs: after}}, dialect: envoyproxy}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 0.8283988875020802}
  - {region: ap, key: "client=bob", steady: 1.2794736753888052}
  - {region: eu, key: "client=ann", steady: 1.7032917322856767}
  - {region: eu, key: "client=bob", steady: 0.9653729644317566}
  - {region: us, key: "client=ann", steady: 0.6685431565246358}
  - {region: us, key: "client=bob", steady: 0.20968986749757512}
  - {region: sa, key: "client=ann", steady: 0.6498387242617867}
  - {region: sa, key: "client=bob", steady: 1.735124425042141}
