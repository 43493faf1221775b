name: a budget by the month, and a region that is cut off for a moment
about: |
  100 requests a month are allowed. A region uses 18 of them, and then does not
  reach the coordinators for 15 s. It still has the rest of what it held.
limit: {rate: 100, unit: month, algorithm: fixed_window}
regions: [eu, us]
network: {delay: 40ms}
log: {commit: 20ms}
load:
  - {region: eu, burst: {requests: 18, at: 1s, for: 2s}}
  - {region: eu, burst: {requests: 60, at: 1h, for: 20s}}
events:
  - {at: 13s, do: cut, region: eu}
  - {at: 28s, do: mend, region: eu}
duration: 61m
wrong_denials: 0
