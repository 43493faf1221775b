name: processes, a line and clocks fail
limit: {rate: 100, burst: 100, standing_share: 0.2}
regions:
  - {name: ap, agents: 2}
  - eu
network: {delay: 10ms, jitter: 5ms, held: 0.5}
clocks: {drift_ppm: 4900}
load:
  - {steady: 80}
events:
  - {at: 6s, do: reset, region: ap}
live:
  events:
    - {at: 2s, do: kill, on: leader, for: 6s}
    - {at: 3s, do: blackhole, region: eu, way: out, for: 15s}
    - {at: 8s, do: suspend, on: ap-1, by: 30s}
    - {at: 9s, do: lose_disk, on: follower, for: 8s}
    - {at: 10s, do: set_clock, on: ap-2, by: -30s}
    - {at: 14s, do: kill, on: ap-2, for: 2s}
heal: 20s
duration: 77s
