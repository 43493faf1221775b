name: the leader changes, and then a customer changes region
about: |
  100 requests an hour are allowed, and a customer makes 35 in eu. The leading
  coordinator changes. Three minutes later the customer makes 35 in us.
rules: |
  domain: shop
  descriptors:
    - key: user
      rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: sliding_window_log}}
keys: [{descriptor: {user: ann}}]
regions: [eu, us]
network: {delay: 20ms}
log: {commit: 10ms}
load:
  - {region: eu, burst: {requests: 35, at: 5s, for: 10s}}
  - {region: us, burst: {requests: 35, at: 200s, for: 10s}}
events:
  - {at: 20s, do: elect}
duration: 220s
wrong_denials: 0
