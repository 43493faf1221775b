name: a customer who comes back every minute, with eight regions
limit: {rate: 1000, unit: minute}
regions: [r1, r2, r3, r4, r5, r6, r7, r8]
network: {delay: 10ms}
load:
  - {burst: {requests: 100, at: 5s, for: 2s}}
  - {burst: {requests: 100, at: 68s, for: 2s}}
  - {burst: {requests: 100, at: 131s, for: 2s}}
duration: 140s
wrong_denials: 0
