name: the leader changes, and then a customer travels
limit: {rate: 100, unit: minute, algorithm: sliding_window_log}
regions: [eu, us]
network: {delay: 40ms}
load:
  - {region: eu, burst: {requests: 80, at: 5s, for: 2s}}
  - {region: us, burst: {requests: 80, at: 69s, for: 2s}}
events: [{at: 60s, do: elect}]
duration: 75s
wrong_denials: 0
