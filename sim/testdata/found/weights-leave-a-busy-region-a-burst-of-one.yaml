name: "random world"
about: "a burst of 40 was divided among 15 regions by weight, so busy regions of low weight got a burst of 1, and wasted half of their rate"
seed: 351001299
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 4, quota: {algorithm: leaky_bucket, standing_share: 0.9, on_disconnect: allow, burst: 40, shape: true}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}, override: 40/second}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 2, agents: 1}
  - {name: sa, weight: 1, agents: 1}
  - {name: af, weight: 1, agents: 1}
  - {name: au, weight: 3, agents: 1}
  - {name: br, weight: 3, agents: 1}
  - {name: ca, weight: 1, agents: 1}
  - {name: de, weight: 3, agents: 1}
  - {name: fr, weight: 1, agents: 1}
  - {name: id, weight: 2, agents: 1}
  - {name: in, weight: 2, agents: 1}
  - {name: jp, weight: 1, agents: 1}
  - {name: kr, weight: 2, agents: 1}
  - {name: me, weight: 1, agents: 1}
network: {jitter: 1.5s, loss: 0.11175819313618258, late: 0.0016550355965283205, held: 0.3455170373513692}
log: {commit: 1ms, jitter: 300ms, unknown: 0.036660899939268535}
clocks: {drift_ppm: 4900}
faults: {elections: 30s, loyal: 0.6744896482574844, lost_replies: 0.050322404524636516, limits: 8s, nonsense: 0.5}
features:
  - "an older cluster version that is upgraded"
  - "callers who send in a row"
  - "deposed leaders that go on"
  - "drifting clocks"
  - "elections"
  - "late messages"
  - "leaky buckets"
  - "lost messages"
  - "lost proposals"
  - "lost replies of stores"
  - "many regions"
  - "on_disconnect: allow"
  - "on_store_failure by default"
  - "overrides"
  - "planners that talk nonsense"
  - "restores of a backup"
  - "settlements of rates"
  - "slow stores"
  - "steady demand after the healing"
  - "stores that pause"
  - "temporary limits"
wake_after: 35s
settle: 5s
duration: 1m48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.1111111111111111], [15s, 0.1111111111111111], [15s, 2.7777777777777777], [17s, 2.7777777777777777]], every: 17s, cost: [1, 15], in_a_row: 18, pause: 6.4ms}
  - {region: ap, key: "client=bob", points: [[0s, 0.11764705882352941], [15s, 0.11764705882352941], [15s, 2.9411764705882355], [17s, 2.9411764705882355]], every: 17s, cost: [1, 15], afterwards: settle, in_a_row: 17, pause: 800µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.25], [15s, 0.25], [15s, 6.25], [17s, 6.25]], every: 17s, in_a_row: 8, pause: 800µs}
  - {region: eu, key: "client=bob", points: [[0s, 1], [15s, 1], [15s, 25], [17s, 25]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 2, pause: 400µs}
  - {region: us, key: "client=ann", points: [[0s, 0.14285714285714285], [15s, 0.14285714285714285], [15s, 3.5714285714285716], [17s, 3.5714285714285716]], every: 17s, in_a_row: 14, pause: 800µs}
  - {region: us, key: "client=bob", points: [[0s, 0.11764705882352941], [15s, 0.11764705882352941], [15s, 2.9411764705882355], [17s, 2.9411764705882355]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 17, pause: 200µs}
  - {region: sa, key: "client=ann", points: [[0s, 0.1], [15s, 0.1], [15s, 2.5], [17s, 2.5]], every: 17s, cost: [1, 3], in_a_row: 20, pause: 800µs}
  - {region: sa, key: "client=bob", points: [[0s, 0.4], [15s, 0.4], [15s, 10], [17s, 10]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 5, pause: 100µs}
  - {region: af, key: "client=ann", points: [[0s, 0.6666666666666666], [15s, 0.6666666666666666], [15s, 16.666666666666668], [17s, 16.666666666666668]], every: 17s, in_a_row: 3, pause: 100µs}
  - {region: af, key: "client=bob", points: [[0s, 0.4], [15s, 0.4], [15s, 10], [17s, 10]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 5, pause: 800µs}
  - {region: au, key: "client=ann", points: [[0s, 0.18181818181818182], [15s, 0.18181818181818182], [15s, 4.545454545454546], [17s, 4.545454545454546]], every: 17s, cost: [1, 3], in_a_row: 11, pause: 200µs}
  - {region: au, key: "client=bob", points: [[0s, 0.1], [15s, 0.1], [15s, 2.5], [17s, 2.5]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 20, pause: 400µs}
  - {region: br, key: "client=ann", points: [[0s, 0.1], [15s, 0.1], [15s, 2.5], [17s, 2.5]], every: 17s, in_a_row: 20, pause: 1.6ms}
  - {region: br, key: "client=bob", points: [[0s, 0.1], [15s, 0.1], [15s, 2.5], [17s, 2.5]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 20, pause: 400µs}
  - {region: ca, key: "client=ann", points: [[0s, 0.1111111111111111], [15s, 0.1111111111111111], [15s, 2.7777777777777777], [17s, 2.7777777777777777]], every: 17s, in_a_row: 18, pause: 100µs}
  - {region: ca, key: "client=bob", points: [[0s, 0.1111111111111111], [15s, 0.1111111111111111], [15s, 2.7777777777777777], [17s, 2.7777777777777777]], every: 17s, cost: [1, 15], afterwards: settle, in_a_row: 18, pause: 3.2ms}
  - {region: de, key: "client=ann", points: [[0s, 0.2857142857142857], [15s, 0.2857142857142857], [15s, 7.142857142857143], [17s, 7.142857142857143]], every: 17s, in_a_row: 7, pause: 800µs}
  - {region: de, key: "client=bob", points: [[0s, 0.11764705882352941], [15s, 0.11764705882352941], [15s, 2.9411764705882355], [17s, 2.9411764705882355]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 17, pause: 50µs}
  - {region: fr, key: "client=ann", points: [[0s, 0.13333333333333333], [15s, 0.13333333333333333], [15s, 3.3333333333333335], [17s, 3.3333333333333335]], every: 17s, in_a_row: 15, pause: 50µs}
  - {region: fr, key: "client=bob", points: [[0s, 0.125], [15s, 0.125], [15s, 3.125], [17s, 3.125]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 16, pause: 200µs}
  - {region: id, key: "client=ann", points: [[0s, 0.3333333333333333], [15s, 0.3333333333333333], [15s, 8.333333333333334], [17s, 8.333333333333334]], every: 17s, cost: [1, 3], in_a_row: 6, pause: 50µs}
  - {region: id, key: "client=bob", points: [[0s, 0.4], [15s, 0.4], [15s, 10], [17s, 10]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 5, pause: 50µs}
  - {region: in, key: "client=ann", points: [[0s, 0.4], [15s, 0.4], [15s, 10], [17s, 10]], every: 17s, cost: [1, 3], in_a_row: 5, pause: 100µs}
  - {region: in, key: "client=bob", points: [[0s, 0.2], [15s, 0.2], [15s, 5], [17s, 5]], every: 17s, cost: [1, 15], afterwards: settle, in_a_row: 10, pause: 3.2ms}
  - {region: jp, key: "client=ann", points: [[0s, 0.14285714285714285], [15s, 0.14285714285714285], [15s, 3.5714285714285716], [17s, 3.5714285714285716]], every: 17s, cost: [1, 3], in_a_row: 14, pause: 50µs}
  - {region: jp, key: "client=bob", points: [[0s, 0.11764705882352941], [15s, 0.11764705882352941], [15s, 2.9411764705882355], [17s, 2.9411764705882355]], every: 17s, cost: [1, 15], afterwards: settle, in_a_row: 17, pause: 200µs}
  - {region: kr, key: "client=ann", points: [[0s, 1], [15s, 1], [15s, 25], [17s, 25]], every: 17s, cost: [1, 3], in_a_row: 2, pause: 50µs}
  - {region: kr, key: "client=bob", points: [[0s, 0.2222222222222222], [15s, 0.2222222222222222], [15s, 5.555555555555555], [17s, 5.555555555555555]], every: 17s, cost: [1, 15], afterwards: settle, in_a_row: 9, pause: 400µs}
  - {region: me, key: "client=ann", points: [[0s, 0.14285714285714285], [15s, 0.14285714285714285], [15s, 3.5714285714285716], [17s, 3.5714285714285716]], every: 17s, cost: [1, 3], in_a_row: 14, pause: 800µs}
  - {region: me, key: "client=bob", points: [[0s, 1], [15s, 1], [15s, 25], [17s, 25]], every: 17s, cost: [1, 10], afterwards: settle, in_a_row: 2, pause: 800µs}
heal: 48s
final:
  - {region: ap, key: "client=ann", steady: 3.586261146792487}
  - {region: ap, key: "client=bob", steady: 5.18434240293244}
  - {region: eu, key: "client=ann", steady: 5.554114054809961}
  - {region: eu, key: "client=bob", steady: 5.375065382476539}
  - {region: us, key: "client=ann", steady: 1.7142347041098}
  - {region: us, key: "client=bob", steady: 3.105755464066907}
  - {region: sa, key: "client=ann", steady: 5.835390771250213}
  - {region: sa, key: "client=bob", steady: 3.679692390122727}
  - {region: af, key: "client=ann", steady: 6.22180873240087}
  - {region: af, key: "client=bob", steady: 6.370448708133463}
  - {region: au, key: "client=ann", steady: 2.567681839885404}
  - {region: au, key: "client=bob", steady: 3.4402551410619022}
  - {region: br, key: "client=ann", steady: 5.229779969086258}
  - {region: br, key: "client=bob", steady: 0.32152155697279916}
  - {region: ca, key: "client=ann", steady: 2.4873744000346587}
  - {region: ca, key: "client=bob", steady: 0.2209536228464497}
  - {region: de, key: "client=ann", steady: 0.6557227313672058}
  - {region: de, key: "client=bob", steady: 0.686522537173305}
  - {region: fr, key: "client=ann", steady: 6.77552226869866}
  - {region: fr, key: "client=bob", steady: 0.2302198374981348}
  - {region: id, key: "client=ann", steady: 3.035574068299878}
  - {region: id, key: "client=bob", steady: 3.782579558221429}
  - {region: in, key: "client=ann", steady: 7.937349132511165}
  - {region: in, key: "client=bob", steady: 1.2882530987665088}
  - {region: jp, key: "client=ann", steady: 7.377925158810249}
  - {region: jp, key: "client=bob", steady: 2.9848068411019923}
  - {region: kr, key: "client=ann", steady: 5.039508196453143}
  - {region: kr, key: "client=bob", steady: 3.5659539865620786}
  - {region: me, key: "client=ann", steady: 2.285771262109547}
  - {region: me, key: "client=bob", steady: 3.778809378795388}
