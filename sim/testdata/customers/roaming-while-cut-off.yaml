name: a key that is busy elsewhere, in a region that is cut off
about: |
  An API key may make 600 requests a minute and makes 450 of them in eu. So eu
  has the rate of us, and us has kept only its tokens. us is cut off, and the
  key is used there too, 120 times a minute. The tokens last until its share
  wakes.
limit: {rate: 600, unit: minute}
regions: [ap, eu, us]
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: eu, steady: 450/minute}
  - {region: us, points: [[0s, 0], [60s, 0], [60s, 2], [5m, 2]]}
events:
  - {at: 60s, do: cut, region: us}
duration: 5m
wrong_denials: 0
