name: a region fails over to its replica
about: |
  Each region has a primary, a replica and three Sentinels. The primary of eu is
  killed, and that of ap is stopped until the other one has its place. A replica may
  have less than its primary had confirmed, so that a fail-over ends an incarnation
  of the region's data, as a restart does: the region opens a new session,
  without its leases. It keeps its counters, because the replica's data is recent.
limit: {rate: 600, burst: 600, standing_share: 0.2}
regions:
  - {name: ap, agents: 2}
  - {name: eu, agents: 2}
network: {delay: 40ms}
log: {commit: 10ms}
load:
  - {steady: 400}
events:
  - {at: 25s, do: outage, region: ap}
  - {at: 31s, do: back, region: ap}
live:
  sentinel: true
  events:
    - {at: 8s, do: failover, region: eu}
heal: 40s
duration: 80s
