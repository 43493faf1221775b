name: a store is replaced
limit: {rate: 100, burst: 100, standing_share: 0.2}
regions:
  - {name: ap, agents: 2}
  - eu
load:
  - {steady: 80}
live:
  sentinel: true
  events:
    - {at: 2s, do: failover, region: ap}
heal: 20s
duration: 77s
