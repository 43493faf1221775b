// Package model is a small model of the rules in docs/internals/design.md, and explores every
// state that it can reach. It shares no code with production: it states the same rules a second
// time. It is so small that two regions, one key and a few tokens can be tried in every order of
// events. Package sim tests random orders; this package tests all.
//
//	           assign                   apply
//	ledger ─────────────▶ in flight ───────────▶ store ──▶ admit ──▶ the Bound's bucket
//	   ▲                                           │
//	   └───────────── confirm ◀── answer ◀─────────┘
//	leader: opens, renews and ends sessions; is replaced; is deposed and goes on
//
// Each state contains the level of one central token bucket. It starts full, refills R a tick, and
// every admission takes one token. The Bound holds for every window if the level is never below
// zero. The model checks more in each state. All that regions may use and what the pool gains is
// within the limit. The pool's level is within its burst (I3). A store has applied no epoch and has
// no lease that the ledger does not count (I4). No lease is in use after its session has ended
// (I5).
//
// # Shares that sleep
//
// A lease may be smaller than the region's standing share. Then the share sleeps, and others may
// use it. It wakes by itself when its region has stored no answer of the leader for the wake time.
// These rules prevent that it is used twice:
//
//	ledger.go   The share counts until the region has confirmed a smaller lease, and
//	            again as soon as its session ends. If others still use it then, the
//	            pool is overdrawn, nothing grows and no session opens.
//	            The clock by which the pool refills stands still while a share may have
//	            woken without the ledger knowing.
//	leader.go   Every answer says how long all shares certainly sleep. The
//	            leader counts from the last answer that each region says it has stored.
//	region.go   No lease is used after that time. A session ends for ever when the
//	            time is over. A share wakes without tokens. A store that has lost its
//	            data has nothing until the wake time is over or a session begins.
//
// # What is modelled
//
// The account: pool, level, lease, the assignment in flight and standing shares. Sessions with all
// their times, the leader's guard, marks of silence, and the end of a session. Sessions that were
// opened for an incarnation that is gone, and sessions that their region has dropped. Assignments
// of every size up to one more than the limit: the ledger must refuse the wrong ones. Elections at
// any time, and deposed leaders that still answer. Stores that lose their data. Messages arrive in
// any order, twice, late, or never.
//
// No rule depends on a fast leader: it may end an expired session at once, later or never.
//
// # What is abstracted, and why that is sound
//
//   - Clocks have no drift. In production a region's times are shorter than the leader's by 2*rho
//     and delta. Here this margin is a part of the tick. Without a guard both end on the same tick,
//     which is the tightest case.
//   - Times are stored as the ticks that remain, epochs count from the last confirmed one, and
//     counters stop where they no longer matter. So the number of states is finite, and a complete
//     exploration covers runs of every length.
//   - All buckets gain the tokens of a tick at the same moment. Everything else in that tick may
//     happen before or after.
//   - An answer is stored in the step in which it is made, or lost. A late answer allows less,
//     because its times count from the request. The world "late answers" includes late ones, too.
//   - An entry is proposed and committed in one step, because the ledger checks it when it commits.
//     Between proposing the end of a session and knowing the outcome, the leader renews nothing. A
//     leadership check and its answer are one step, too, because the answer may then be lost.
//   - A region drops a session that it does not trust at once, not with the next answer: it could
//     not use the session in between.
//   - The pool refills with every tick in which its clock runs. The real ledger clock can only be
//     slower, and a ledger with fewer tokens can do nothing that one with more cannot.
//   - If two sessions of a region have ended, the model follows only the later one. It drops
//     messages that everybody would refuse. The correct model accepts neither.
//   - Accounts are not dropped. Only an account that is full and has no leases is dropped, which
//     changes no number.
//
// Not modelled: edits of rules and weights, windows, prefetched tokens, agents that cannot reach
// their store, records that expire, several keys or agents, a store that returns to an older state,
// two stores with one name, and on_disconnect other than standing. Package sim tests them.
//
// # Results
//
// Every world below was explored completely, and no state breaks an invariant. "1/t+2" is a limit
// of one token a tick with a burst of two.
//
//	limit  shares          TTL  wake  besides                 found
//	1/t+1  none            1    2     resets                 377917 states, depth 28
//	1/t+1  0/t+1 and none  1    2     resets                 942588 states, depth 28
//	1/t+1  1/t+1 and none  1    2     resets                1053960 states, depth 28
//	1/t+2  1/t+1 and none  1    1     resets                 958948 states, depth 31
//	1/t+1  1/t+1 and none  2    2                            966351 states, depth 27
//	1/t+1  1/t+1 and none  1    2     guard 1, resets       1070155 states, depth 28
//	1/t+1  none            1    1     resets, silence        186084 states, depth 23
//	1/t+2  1/t+1 and none  1    2     resets                8397495 states, depth 36 *
//	1/t+2  1/t+1 and none  2    2                           7744481 states, depth 36 *
//	1/t+2  0/t+1 each      1    2     resets                5065073 states, depth 35 *
//	2/t+2  1/t+1 each      1    2                          13942062 states, depth 35 *
//	2/t+3  1/t+1 each      1    1     resets               12489715 states, depth 36 *
//	1/t+3  1/t+1 and none  1    1     resets                4770605 states, depth 32 *
//	1/t+1  1/t+1 and none  1    3     resets                4687770 states, depth 31 *
//	1/t+1  1/t+1 and none  1    2     resets, late answers 16113691 states, depth 35 *
//	1/t+1  1/t+1 and none  2    3     resets, silence      30745624 states, depth 32 *
//
// The worlds with an asterisk take minutes together. They are explored with -wide, as `make long`
// does.
//
// Each broken rule admits too much. The number is the length of the shortest sequence of steps that
// does so.
//
//	growBeforeShrink         13      endKeeps             16
//	firstFlight               9      clockRunsOn          19
//	creditAboveGrowth        11      clockCatchesUp       14
//	refundAtExpiry           12      openWhileOverdrawn   18
//	applyTwice                7      heardRequest         15
//	noStandingDeducted        6      newTermTrusts        15
//	missingIsFull             3      trustWhileOverdrawn  15
//	clockJumpsAtElection     13      noTrust              14
//	expiryFromReceive        16      trustFromReceive     19
//	noLeadershipCheck        16      lateStore            15
//	newLeaderKeepsTimers     13      forever              16
//	lateApply                15      wakeEarly            13
//	syncReplacesLiveSession  12      wakeFull              9
//	renewWhileSilent         16      older                10
//	                                 blankOwns            13
package model
