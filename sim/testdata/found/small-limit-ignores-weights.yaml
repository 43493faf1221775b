name: long
about: "a small limit, of which more was asked than it has: its tokens follow the requests, and not the weights"
seed: 460900
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 30
        unit: minute
        quota: {burst: 40, standing_share: 0, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 1, agents: 1}
  - {name: eu, weight: 3, agents: 1}
  - {name: us, weight: 1, agents: 1}
network: {delay: 75ms, jitter: 1.5s, loss: 0.040430146032866245, late: 0.004737971249243205, held: 0.9213643791326361}
log: {jitter: 40ms, unknown: 0.03814942209964045}
clocks: {drift_ppm: 4900}
faults: {partitions: 1h0m0s, lost_replies: 0.0720347039093274, steps: 1h0m0s, edits: 2h0m0s, nonsense: 0.0051748788720373485}
settle: 0s
duration: 29h30m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: ap, key: "user=bob", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s}
  - {region: eu, key: "user=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: eu, key: "user=bob", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: us, key: "user=ann", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s, cost: [1, 3]}
  - {region: us, key: "user=bob", points: [[0s, 0.004], [17m0s, 0.004], [17m0s, 8], [17m10s, 8]], every: 17m10s}
events:
  - {at: 3h19m57.882165s, do: cut, region: us}
  - {at: 4h23m20.374235s, do: mend, region: us}
  - {at: 8h44m20.300573s, do: outage, region: us}
  - {at: 8h56m28.743954s, do: back, region: us}
  - {at: 22h59m24.567974s, do: outage, region: us}
  - {at: 23h47m14.814206s, do: back, region: us}
edits:
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 30
          unit: minute
          quota: {burst: 40, standing_share: 0.2, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 30
          unit: minute
          quota: {burst: 40, standing_share: 0.6, on_store_failure: deny}
  - |
    domain: api
    descriptors:
      - key: user
        rate_limit:
          requests_per_unit: 30
          unit: minute
          quota: {burst: 40, standing_share: 0.8, on_store_failure: deny}
heal: 29h0m0s
final:
  - {region: ap, key: "user=ann", steady: 0.2793798156832315}
  - {region: ap, key: "user=bob", steady: 0.09271518130073005}
  - {region: eu, key: "user=ann", steady: 0.23159754739809862}
  - {region: eu, key: "user=bob", steady: 0.12689633556180005}
  - {region: us, key: "user=ann", steady: 0.28990976234099364}
  - {region: us, key: "user=bob", steady: 0.11935187450420047}
