name: "random world"
about: "a region's first rules are older than a lowered limit"
seed: 78100155
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.3, burst: 40}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 2}
  - {name: eu, weight: 3, agents: 2}
network: {jitter: 2.5s, duplicate: 0.1655893754672239, late: 0.058129379427846385, held: 0.010372248042046506}
log: {commit: 1ms, jitter: 300ms, lost: 0.19639180665289738}
faults: {elections: 8s, partitions: 5s, lost_replies: 0.0806278881183192, kills: 10s, edits: 15s}
features:
  - "agents that renew every second"
  - "callers with deadlines"
  - "edits of rules and weights"
  - "elections"
  - "killed agents"
  - "late messages"
  - "lost proposals"
  - "lost replies of stores"
  - "lowered rates"
  - "on_store_failure: deny"
  - "partitions"
  - "refunds of rates"
  - "repeated messages"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that pause"
  - "two agents in each region"
deadline: 20ms
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: ap, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 3]}
  - {region: eu, key: "client=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 40], afterwards: refund}
  - {region: eu, key: "client=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
edits:
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.8, burst: 4}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 2, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.2, burst: 4}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.1, burst: 40}}}
  - |
    domain: api
    descriptors:
      - {key: client, rate_limit: {unit: second, requests_per_unit: 20, quota: {algorithm: token_bucket, on_store_failure: deny, standing_share: 0.4, burst: 40}}}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 11.257079876500441}
  - {region: ap, key: "client=bob", steady: 21.503168506495363}
  - {region: eu, key: "client=ann", steady: 36.24770882002729}
  - {region: eu, key: "client=bob", steady: 31.865486989624564}
