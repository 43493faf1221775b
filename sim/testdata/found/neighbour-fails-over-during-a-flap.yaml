# generated from seed 410002421 at commit ad3df4e1a5fa
name: "random world"
about: "another region failed over in no time during an outage, and the auditor did not see a second failure"
seed: 410002421
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
regions:
  - {name: ap, weight: 1, agents: 4}
  - {name: eu, weight: 3, agents: 2}
network: {delay: 75ms, jitter: 80ms}
log: {commit: 5ms, jitter: 1ms}
faults: {outages: 10s, nonsense: 0.5}
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "callers who send in a row"
  - "callers with deadlines"
  - "failovers to complete replicas"
  - "on_store_failure by default"
  - "only stores fail"
  - "planners that talk nonsense"
  - "sliding windows"
  - "steady customers through outages"
  - "store outages"
  - "two agents in each region"
  - "two agents without their store, by the default policy"
  - "up to twelve agents in a region"
wake_after: 35s
deadline: 200ms
settle: 5s
duration: 48s
load:
  - {region: ap, key: "client=ann", points: [[0s, 0.4], [5s, 0.4], [5s, 10], [7s, 10]], every: 7s, cost: [1, 15], in_a_row: 5, pause: 800µs}
  - {region: ap, key: "client=bob", points: [[0s, 0.4], [5s, 0.4], [5s, 10], [7s, 10]], every: 7s, cost: [1, 15], in_a_row: 5, pause: 100µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.6666666666666666], [5s, 0.6666666666666666], [5s, 16.666666666666668], [7s, 16.666666666666668]], every: 7s, cost: [1, 15], in_a_row: 3, pause: 6.4ms}
  - {region: eu, key: "client=bob", points: [[0s, 1], [5s, 1], [5s, 25], [7s, 25]], every: 7s, in_a_row: 2, pause: 3.2ms}
events:
  - {at: 4.572295s, do: outage, region: ap}
  - {at: 4.939234s, do: back, region: ap}
  - {at: 5.99056s, do: outage, region: ap}
  - {at: 6.263885s, do: back, region: ap}
  - {at: 7.208781s, do: outage, region: ap}
  - {at: 7.488079s, do: back, region: ap}
  - {at: 8.557573s, do: outage, region: ap}
  - {at: 8.917652s, do: back, region: ap}
  - {at: 10.030765s, do: outage, region: ap}
  - {at: 10.376008s, do: back, region: ap}
  - {at: 11.497773s, do: outage, region: ap}
  - {at: 11.843225s, do: back, region: ap}
  - {at: 12.63227s, do: outage, region: ap}
  - {at: 12.983534s, do: back, region: ap}
  - {at: 13.821356s, do: outage, region: ap}
  - {at: 14.106538s, do: back, region: ap}
  - {at: 15.005864s, do: outage, region: ap}
  - {at: 15.33669s, do: back, region: ap}
  - {at: 16.577397s, do: outage, region: ap}
  - {at: 16.943015s, do: back, region: ap}
  - {at: 17.782119s, do: outage, region: ap}
  - {at: 18.126987s, do: back, region: ap}
  - {at: 19.34188s, do: outage, region: ap}
  - {at: 19.641135s, do: back, region: ap}
  - {at: 20.559394s, do: outage, region: ap}
  - {at: 20.888761s, do: back, region: ap}
  - {at: 21.732168s, do: outage, region: ap}
  - {at: 22.08117s, do: back, region: ap}
  - {at: 22.954174s, do: outage, region: ap}
  - {at: 23.196835s, do: back, region: ap}
  - {at: 24.190337s, do: outage, region: ap}
  - {at: 24.532493s, do: back, region: ap}
  - {at: 25.619521s, do: outage, region: ap}
  - {at: 25.988257s, do: back, region: ap}
  - {at: 27.13176s, do: outage, region: ap}
  - {at: 27.450649s, do: back, region: ap}
  - {at: 28.402329s, do: outage, region: ap}
  - {at: 28.76198s, do: back, region: ap}
  - {at: 29.616144s, do: outage, region: ap}
  - {at: 29.981485s, do: back, region: ap}
  - {at: 31.114599s, do: outage, region: ap}
  - {at: 31.398981s, do: back, region: ap}
  - {at: 32.414802s, do: outage, region: ap}
  - {at: 32.664578s, do: back, region: ap}
  - {at: 33.469148s, do: outage, region: ap}
  - {at: 33.808046s, do: back, region: ap}
  - {at: 34.938438s, do: outage, region: ap}
  - {at: 35.294055s, do: back, region: ap}
  - {at: 36.5226s, do: outage, region: ap}
  - {at: 36.815633s, do: back, region: ap}
  - {at: 37.758979s, do: outage, region: ap}
  - {at: 38.056139s, do: back, region: ap}
  - {at: 39.299537s, do: outage, region: ap}
  - {at: 39.558485s, do: back, region: ap}
  - {at: 40.796441s, do: outage, region: ap}
  - {at: 41.140127s, do: back, region: ap}
  - {at: 41.892255s, do: outage, region: ap}
  - {at: 42.170517s, do: back, region: ap}
  - {at: 43.01328s, do: outage, region: ap}
  - {at: 43.324376s, do: back, region: ap}
  - {at: 44.299372s, do: outage, region: ap}
  - {at: 44.642367s, do: back, region: ap}
  - {at: 45.697714s, do: outage, region: ap}
  - {at: 45.954203s, do: back, region: ap}
  - {at: 46.780015s, do: outage, region: ap}
  - {at: 47.097516s, do: back, region: ap}
