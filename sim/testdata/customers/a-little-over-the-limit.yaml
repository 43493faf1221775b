name: a busy key asks for 1200 of 1000 requests a minute, from everywhere
about: |
  An API key runs into its limit all the time. It gets nearly all of it, without
  single tokens that travel between the regions.
limit: {rate: 1000, unit: minute}
regions: [ap, eu, us]
network: {delay: 40ms}
log: {commit: 10ms}
load:
  - {steady: 400/minute}
duration: 15m
wrong_denials: 600
