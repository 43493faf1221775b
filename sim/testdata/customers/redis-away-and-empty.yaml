name: Redis is away for a minute, and comes back empty
about: |
  A busy key uses 30 of its 100 requests a second in us. The agent goes on with
  the standing share while Redis is away. When Redis is back, what was admitted
  meanwhile costs nobody anything: it would have been refilled long ago.
limit: {rate: 100, unit: second}
regions: [eu, us]
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: us, steady: 30}
events:
  - {at: 20s, do: outage, region: us}
  - {at: 80s, do: reset, region: us}
  - {at: 80s, do: back, region: us}
duration: 2m
wrong_denials: 0
