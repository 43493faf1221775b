// Package scenario reads simulated runs that people write: a limit, regions, demand over time, and
// faults. Parse turns the text into a plan.Plan. Format writes any plan as such a text, so that a
// plan drawn from a seed can be kept, changed and run again.
//
// A scenario is one YAML document. Times have a unit (250ms, 1m30s) and count from the beginning of
// the load. Unknown keys are errors. All problems of a file are reported at once, each with its
// line and column.
//
//	name: one region is cut off    # default: the name of the file
//	about: what it shows           # printed above the result
//	seed: 7                        # default 1; --seed overrides it
//
//	limit:                         # one limit of one key, in the words of the rule document
//	  rate: 1000                   # tokens each unit
//	  unit: second                 # default second; also minute, hour, day, …
//	  burst: 1000                  # default: rate
//	  standing_share: 0.1          # and unit_multiplier, weights, on_disconnect,
//	                               # on_store_failure, cold_start_wait, on_cold_start,
//	                               # max_debt, algorithm; of
//	                               # fixed windows also align, time_zone
//
// or, for anything else, a whole rule document and the keys of the requests:
//
//	rules: |
//	  domain: api
//	  descriptors: [...]
//	keys:                          # each is audited
//	  - {domain: api, descriptor: {user: ann}}             # its name is user=ann
//	  - {descriptor: {user: u, path: /x}, count: 1000}     # /x-1 … /x-1000, by Zipf's law
//	  - {descriptor: {user: bob}, name: bob}
//	  - {descriptor: {user: eve}, override: 20/minute}     # its requests bring that limit
//
// The cluster:
//
//	regions: [eu, us]              # or {name: eu, weight: 2, agents: 3}; default 1 and 1
//	network: {delay: 75ms, jitter: 0ms, loss: 0, duplicate: 0, late: 0, held: 0}   # one way; default 0
//	log: {commit: 40ms, jitter: 0ms, lost: 0, unknown: 0}        # default 0
//	clocks: {drift_ppm: 4900}      # the largest error of a clock's speed; default 0
//	prefetch: true                 # agents prefetch tokens; default false. Real agents always do
//	wake_after: 35s                # after this time without an answer a region uses its sleeping
//	                               # shares again; default 1m, at least 20s
//	deadline: 20ms                 # how long callers wait for an answer; default: until it comes
//	settle: 5s                     # how long the cluster runs before the load; default 5s
//	duration: 90s                  # of the load
//
// Demand is a list of loads. Each is a stream of callers who do not wait for each other. A load
// with several regions is repeated for each of them; without region it is for all. Without key it
// is repeated for each key. Exactly one of steady, step, flash, burst, follow_the_sun and points
// gives the requests a second, or for another unit (12/minute).
//
//	load:
//	  - {region: eu, steady: 800}
//	  - {region: [us, ap], step: {from: 100, to: 900, at: 20s}}
//	  - {region: us, flash: {base: 200, peak: 2000, at: 20s, for: 15s}, every: 60s}
//	  - {region: us, burst: {requests: 32, at: 1s, for: 100ms}} # exactly 32, at random times
//	  - {follow_the_sun: {night: 50, noon: 1150, day: 20s}}      # region by region
//	  - {points: [[0s, 2], [5s, 2], [5s, 50], [6s, 50]], every: 6s}
//	  - {steady: 3, key: bob, cost: [1, 100]}                    # cost: default 1
//	  - {steady: 3, cost: 10, afterwards: refund}                # a part is given back; or settle
//	  - {steady: 1/minute, in_a_row: 10, pause: 1ms}             # each caller sends 10 requests
//
// If a key has a count, each of its keys gets the whole burst. With any other load, each request is
// for one of them. Points are joined by straight lines; two at the same time are a step. every
// repeats flash and points. With `afterwards: refund`, a random part of each admitted request is
// given back, a second later on average. With `afterwards: settle`, its cost was an estimate and is
// corrected then: the real one is from 0 to twice as much. A caller sends one request. With
// in_a_row they send so many of the same cost, each one `pause` (default 0) after the answer to the one before.
//
// Faults happen at fixed times (events) or at random (faults). There, a time is the mean distance
// between two faults of a kind, and a number is a probability:
//
//	events:
//	  - {at: 20s, do: cut, region: eu}     # cut, mend: from the coordinator
//	  - {at: 30s, do: reset, region: eu}   # the store restarts, empty
//	  - {at: 40s, do: outage, region: eu}  # the store does not answer; back ends it
//	  - {at: 50s, do: kill, region: eu}    # an agent dies and starts again
//	  - {at: 55s, do: elect}               # the leader is deposed
//	  - {at: 58s, do: edit}                # one of edits, or another weight for a region
//	  - {at: 59s, do: join, region: us}    # the region is registered only now
//	  - {at: 60s, do: raise}               # the first key has twice its limit; expire ends it
//	faults: {elections: 30s, loyal: 0.5, partitions: 15s, resets: 20s, outages: 10s, frozen: 0.5,
//	         lost_replies: 0.1, kills: 10s, steps: 15s, edits: 5s,
//	         limits: 5s, nonsense: 0.5}    # limits: a key has a temporary limit, which is lower
//	edits:                         # the changes of limit, which may lower it;
//	  - {standing_share: 0.5}      # with rules, whole documents
//	begins_with: |                 # a document with lower limits, in force until the first edit
//
// At the end everything may heal, to check that every region gets its fair share again within three
// TTLs:
//
//	heal: 60s                      # no faults and events from then on
//	final: [...]                   # the load from then on; its times count from heal;
//	                               # default: steady, with the demand at heal
//
// If the first limit of each key is a budget, the seed can draw more: requests, days that pass at once, refunds, resets,
// restores, removed regions and random allowances. After heal, each customer then spends their last token.
//
//	explore: true                  # needs heal and two regions; load can be [], and edits anything
//
// `quorate-sim replay` prints a random world with the features that its seed has drawn. Some of them stand for what
// happens during the run. With this list, edits may change anything:
//
//	features: [restores of a backup, slow stores]
//
// All promises are checked in every run. A scenario can add a limit for wrong denials:
//
//	wrong_denials: 0               # tokens that may be denied although one central bucket
//	                               # had them; default: any number. Not checked with
//	                               # real processes, because the machine may be busy
//	served_from: 0s                # from then on, no key may lose more than 5 % of its
//	                               # requests and one more to wrong denials
//
// Some faults are possible only with real processes. `quorate-sim live` plays the whole scenario; a
// run in virtual time ignores this part:
//
//	live:
//	  coordinators: 5              # 3 or 5; default 3
//	  sentinel: true               # a primary, a replica and three Sentinels per region
//	  events:                      # each ends by itself, after `for`
//	    - {at: 5s, do: freeze, on: leader, for: 3s}     # SIGSTOP, SIGCONT; on: leader, follower, n1, eu-1
//	    - {at: 5s, do: kill, on: eu-1, for: 1s}         # kill -9, started again after 1s
//	    - {at: 5s, do: isolate, on: n2, for: 4s}        # a coordinator, from all others
//	    - {at: 5s, do: blackhole, region: eu, way: in, for: 4s}  # or out, as the region sees it
//	    - {at: 5s, do: disconnect, region: eu}          # connections break
//	    - {at: 5s, do: throttle, region: eu, bytes: 2000, for: 4s}  # a second
//	    - {at: 5s, do: slow, region: eu, delay: 400ms, for: 4s}     # one way
//	    - {at: 5s, do: failover, region: eu}            # the primary dies
//	    - {at: 5s, do: disk_full, on: leader, for: 5s}  # of a coordinator
//	    - {at: 5s, do: lose_disk, on: leader, for: 5s}  # it starts with an empty one, and is replaced then
//	    - {at: 5s, do: set_clock, on: eu-1, by: -30s}   # the wall clock of an agent
//	    - {at: 5s, do: suspend, on: eu-1, by: 30s}      # its machine; only its clocks show it
package scenario
