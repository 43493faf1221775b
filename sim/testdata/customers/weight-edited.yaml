name: the weight of a region is edited
about: |
  A customer may make 400 requests in any hour, and makes 150 in each of two
  regions. After a minute an operator gives a region another weight.
limit: {rate: 400, unit: hour, algorithm: sliding_window_log}
regions: [ap, eu, us]
network: {delay: 40ms}
log: {commit: 20ms}
load:
  - {region: [eu, us], burst: {requests: 150, at: 0s, for: 4m}}
events:
  - {at: 60s, do: edit}
duration: 4m5s
wrong_denials: 0
