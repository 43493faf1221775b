name: a key that is over its limit while a region is cut off
about: |
  An API key may make 600 requests a minute. It makes 540 in eu, and 120 in us
  after us is cut off. us keeps its share of 180, because nobody knows how much
  of it is used. So eu has 420, and denies earlier than a central bucket would.
limit: {rate: 600, unit: minute}
regions: [ap, eu, us]
network: {delay: 75ms}
log: {commit: 40ms}
load:
  - {region: eu, steady: 540/minute}
  - {region: us, points: [[0s, 0], [60s, 0], [60s, 2], [5m, 2]]}
events:
  - {at: 60s, do: cut, region: us}
duration: 5m
wrong_denials: 200
