name: swarm
about: "a region that asks now and then, and was given half of what the others needed"
seed: 1365
rules: |
  domain: api
  descriptors:
    - key: user
      rate_limit:
        requests_per_unit: 60
        unit: minute
        quota: {algorithm: fixed_window, standing_share: 0, on_store_failure: deny}
keys:
  - {domain: api, descriptor: {user: ann}}
  - {domain: api, descriptor: {user: bob}}
regions:
  - {name: ap, weight: 3, agents: 2}
  - {name: eu, weight: 3, agents: 2}
  - {name: us, weight: 1, agents: 2}
network: {delay: 75ms, jitter: 400ms, loss: 0.15096667194626973, late: 0.06509159714782228}
log: {jitter: 1ms}
clocks: {drift_ppm: 4900}
faults: {outages: 10s, frozen: 0.5, lost_replies: 0.05418376858423707, limits: 3s}
wake_after: 22s
settle: 0s
duration: 2m0s
load:
  - {region: ap, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: ap, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
  - {region: eu, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "user=ann", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s, cost: [1, 15]}
  - {region: us, key: "user=bob", points: [[0s, 2], [1s, 2], [1s, 50], [1.5s, 50]], every: 1.5s}
heal: 1m0s
final:
  - {region: ap, key: "user=ann", steady: 0.6445514540222881}
  - {region: ap, key: "user=bob", steady: 0.06983420870986623}
  - {region: eu, key: "user=ann", steady: 0.48317094031948593}
  - {region: eu, key: "user=bob", steady: 0.2942465380884707}
  - {region: us, key: "user=ann", steady: 0.7376280226704754}
  - {region: us, key: "user=bob", steady: 1.5155507295739508}
