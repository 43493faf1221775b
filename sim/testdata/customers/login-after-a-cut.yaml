name: a login, ten seconds without the coordinators, and two more logins
about: |
  Five logins a minute are allowed. A region does not reach the coordinators for
  10 s. When it is back, it says what was used, and the rest is there again.
limit: {rate: 5, unit: minute, algorithm: sliding_window_log}
regions: [eu, us]
network: {delay: 40ms}
log: {commit: 20ms}
load:
  - {region: eu, burst: {requests: 1, at: 20s, for: 1s}}
  - {region: eu, burst: {requests: 2, at: 45s, for: 5s}}
events:
  - {at: 30s, do: cut, region: eu}
  - {at: 40s, do: mend, region: eu}
duration: 55s
wrong_denials: 0
