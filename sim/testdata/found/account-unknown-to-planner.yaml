name: long
about: "an account that nonsense had opened, and a lowered limit: the check expected the planner to know it"
seed: 42380
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 30
        unit: minute
        quota: {burst: 40, standing_share: 0.8, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 1}
  - {name: eu, weight: 2, agents: 1}
network: {jitter: 1.5s, loss: 0.07761696892899683, late: 0.01514657231796883, held: 0.9462177651283165}
log: {jitter: 300ms, unknown: 0.04202109725198167}
clocks: {drift_ppm: 4900}
faults: {partitions: 20m0s, outages: 2h0m0s, steps: 1h0m0s, edits: 20m0s, nonsense: 0.005419135832920955}
settle: 0s
duration: 11h30m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m2s, 8]], every: 17m2s}
  - {region: ap, key: "user=bob", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m2s, 8]], every: 17m2s, cost: [1, 3]}
  - {region: eu, key: "user=ann", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m2s, 8]], every: 17m2s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 0.001], [17m0s, 0.001], [17m0s, 8], [17m2s, 8]], every: 17m2s, cost: [1, 3]}
events:
  - {at: 4h54m5.466246s, do: cut, region: eu}
  - {at: 6h46m45.453739s, do: mend, region: eu}
  - {at: 6h57m0.366865s, do: cut, region: ap}
  - {at: 7h7m8.764727s, do: mend, region: ap}
  - {at: 7h7m4.338883s, do: outage, region: ap}
  - {at: 8h55m37.324857s, do: back, region: ap}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 30
          unit: minute
          quota: {burst: 40, standing_share: 0.7, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 30
          unit: minute
          quota: {burst: 40, standing_share: 0.1, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 3
          unit: minute
          quota: {burst: 4, standing_share: 0.7, on_store_failure: deny}
heal: 11h0m0s
final:
  - {region: ap, key: "user=ann", steady: 0.018765481491128198}
  - {region: ap, key: "user=bob", steady: 0.005377030909555769}
  - {region: eu, key: "user=ann", steady: 0.008471358338220535}
  - {region: eu, key: "user=bob", steady: 0.14310406527878286}
