name: a key that has used up its burst elsewhere, in a region that is cut off
about: |
  An API key may make 600 requests a minute. It makes 550 at once in eu and
  stays busy there, so eu has both the rate and the tokens of us. us is cut
  off, and the key is used there too. us denies it for nearly a minute, until
  its share wakes.
limit: {rate: 600, unit: minute}
regions: [ap, eu, us]
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: eu, burst: {requests: 550, at: 10s, for: 5s}}
  - {region: eu, points: [[0s, 0], [15s, 0], [15s, 9], [60s, 9], [60s, 7], [5m, 7]]}
  - {region: us, points: [[0s, 0], [60s, 0], [60s, 2], [5m, 2]]}
events:
  - {at: 60s, do: cut, region: us}
duration: 5m
wrong_denials: 150
