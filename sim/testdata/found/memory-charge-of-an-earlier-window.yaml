# generated from seed 571002147 at commit 24d6f5e53afa
name: "random world"
about: "the checker held a charge in memory against an agent's part two windows later"
seed: 571002147
rules: |
  domain: api
  descriptors:
    - {key: client, rate_limit: {unit: second, unit_multiplier: 15, requests_per_unit: 40, quota: {algorithm: sliding_window_log, standing_share: 0.9}}}
    - {key: address, rate_limit: {unit: second, requests_per_unit: 10, quota: {burst: 200}}}
    - {key: user, rate_limit: {unit: day, requests_per_unit: 163, quota: {algorithm: sliding_window_log, standing_share: 0.9, on_store_failure: local}}}
keys:
  - {domain: api, descriptor: {client: ann}}
  - {domain: api, descriptor: {client: bob}}
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: meg}}
  - {domain: api, descriptor: {user: eve}, override: 163/day}
  - {domain: api, descriptor: {user: eve}, override: 326/day, name: "user=eve-6"}
regions:
  - {name: ap, weight: 3, agents: 6}
  - {name: eu, weight: 1, agents: 1}
  - {name: us, weight: 2, agents: 1}
network: {delay: 1ms, jitter: 80ms}
log: {jitter: 1ms}
faults: {outages: 10s, lost_replies: 0.01644341733726992}
explore: true
features:
  - "a store that flaps"
  - "agents that renew every second"
  - "budgets"
  - "callers who send in a row"
  - "crowds that share a rate"
  - "customers who take all everywhere"
  - "days that pass at once"
  - "idle regions"
  - "lost replies of stores"
  - "on_store_failure by default"
  - "only stores fail"
  - "overrides of budgets"
  - "refunds of rates"
  - "sliding windows"
  - "slow stores"
  - "steady customers through outages"
  - "steady demand after the healing"
  - "store outages"
  - "up to twelve agents in a region"
settle: 0s
duration: 1m48s
load:
  - {region: ap, key: "client=bob", points: [[0s, 0.15384615384615385], [5s, 0.15384615384615385], [5s, 3.8461538461538463], [7s, 3.8461538461538463]], every: 7s, cost: [1, 3], in_a_row: 13, pause: 200µs}
  - {region: eu, key: "client=ann", points: [[0s, 0.2222222222222222], [5s, 0.2222222222222222], [5s, 5.555555555555555], [7s, 5.555555555555555]], every: 7s, cost: [1, 10], afterwards: refund, in_a_row: 9, pause: 800µs}
  - {region: us, key: "client=ann", points: [[0s, 0.2], [5s, 0.2], [5s, 5], [7s, 5]], every: 7s, cost: [1, 10], afterwards: refund, in_a_row: 10, pause: 200µs}
events:
  - {at: 4.005318s, do: outage, region: ap}
  - {at: 5.035636s, do: back, region: ap}
  - {at: 5.228717s, do: outage, region: ap}
  - {at: 6.023573s, do: back, region: ap}
  - {at: 6.179792s, do: outage, region: ap}
  - {at: 6.981977s, do: back, region: ap}
  - {at: 7.149761s, do: outage, region: ap}
  - {at: 8.096211s, do: back, region: ap}
  - {at: 8.330792s, do: outage, region: ap}
  - {at: 9.367308s, do: back, region: ap}
  - {at: 9.613038s, do: outage, region: ap}
  - {at: 10.74814s, do: back, region: ap}
  - {at: 10.954435s, do: outage, region: ap}
  - {at: 11.801185s, do: back, region: ap}
  - {at: 11.96162s, do: outage, region: ap}
  - {at: 12.822186s, do: back, region: ap}
  - {at: 12.996112s, do: outage, region: ap}
  - {at: 14.131088s, do: back, region: ap}
  - {at: 14.333756s, do: outage, region: ap}
  - {at: 15.130102s, do: back, region: ap}
  - {at: 15.341552s, do: outage, region: ap}
  - {at: 16.236989s, do: back, region: ap}
  - {at: 16.451061s, do: outage, region: ap}
  - {at: 17.643988s, do: back, region: ap}
  - {at: 17.871947s, do: outage, region: ap}
  - {at: 19.049793s, do: back, region: ap}
  - {at: 19.202428s, do: outage, region: ap}
  - {at: 20.070547s, do: back, region: ap}
  - {at: 20.249076s, do: outage, region: ap}
  - {at: 21.002699s, do: back, region: ap}
  - {at: 21.159814s, do: outage, region: ap}
  - {at: 22.372375s, do: back, region: ap}
  - {at: 22.589991s, do: outage, region: ap}
  - {at: 23.788539s, do: back, region: ap}
  - {at: 24.006777s, do: outage, region: ap}
  - {at: 24.946999s, do: back, region: ap}
  - {at: 25.196798s, do: outage, region: ap}
  - {at: 25.983528s, do: back, region: ap}
  - {at: 26.185861s, do: outage, region: ap}
  - {at: 27.352039s, do: back, region: ap}
  - {at: 27.546375s, do: outage, region: ap}
  - {at: 28.73745s, do: back, region: ap}
  - {at: 28.887512s, do: outage, region: ap}
  - {at: 29.78132s, do: back, region: ap}
  - {at: 29.93524s, do: outage, region: ap}
  - {at: 31.113098s, do: back, region: ap}
  - {at: 31.304126s, do: outage, region: ap}
  - {at: 32.138057s, do: back, region: ap}
  - {at: 32.306233s, do: outage, region: ap}
  - {at: 33.205111s, do: back, region: ap}
  - {at: 33.453942s, do: outage, region: ap}
  - {at: 34.359937s, do: back, region: ap}
  - {at: 34.5835s, do: outage, region: ap}
  - {at: 35.688798s, do: back, region: ap}
  - {at: 35.842108s, do: outage, region: ap}
  - {at: 36.961452s, do: back, region: ap}
  - {at: 37.139901s, do: outage, region: ap}
  - {at: 38.018798s, do: back, region: ap}
  - {at: 38.177315s, do: outage, region: ap}
  - {at: 39.246928s, do: back, region: ap}
  - {at: 39.447061s, do: outage, region: ap}
  - {at: 40.617777s, do: back, region: ap}
  - {at: 40.864977s, do: outage, region: ap}
  - {at: 41.882536s, do: back, region: ap}
  - {at: 42.084023s, do: outage, region: ap}
  - {at: 43.247669s, do: back, region: ap}
  - {at: 43.466583s, do: outage, region: ap}
  - {at: 44.372056s, do: back, region: ap}
  - {at: 44.537992s, do: outage, region: ap}
  - {at: 45.383306s, do: back, region: ap}
  - {at: 45.537149s, do: outage, region: ap}
  - {at: 46.708155s, do: back, region: ap}
heal: 48s
final:
  - {region: us, key: "client=bob", steady: 0.7590179993887324}
