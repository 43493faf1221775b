// Package planner decides which region gets how much of each limit, and when a session ends.
// Only the leader uses it.
//
//	syncs ──▶ Receive ──▶ sessions, demand by key ──▶ Next ──▶ log ──▶ Done
//	  ▲                                                          │
//	  └──── Answer (after a leadership check), Push ◀── ledger ──┘
//
// Its state lasts for one term and is not replicated. The ledger refuses every operation that would
// break the Bound, so a wrong plan costs only efficiency. Apart from remote charges, there is one exception,
// because the log has no renewals:
//
//	A session is renewed only from a leadership check that began after the sync
//	arrived. It is never renewed after its end was proposed, nor while the log has,
//	or may have, a mark that the region is silent. So when the ledger ends a session,
//	its region has stopped using it.
//
// term.go has the round, sync.go the messages of agents, and send_assignments.go those to them.
//
// # The plan for one key
//
// Reports add up to a region's demand: how fast requests arrive (arrival_rate.go), and how many tokens its bucket
// has (level_guess.go). When a key is due (schedule.go, lanes.go, plan.go), it gets a division, with an
// allocation for each region.
// strategyOf chooses the strategy that decides on it, and no other code asks what kind of limit it is:
//
//	strategy_rate             a token bucket that fills within seconds: rate and burst
//	strategy_tokens           a token bucket that fills slowly: also the tokens that are left
//	strategy_fixed_window     only the tokens that are left
//	strategy_sliding_window   slots
//
// Each one confirms what regions have answered, sets their wishes, divides, and changes the leases, with these parts:
//
//	wish            the rate and the burst that a region's arrivals need; a strategy corrects them by the level
//	divide          what each region should have, by water-filling
//	divide_tokens   the same for the tokens that are left
//	turns           who gets the burst if it is too small for a request of each region
//	rest, drain     what a region may keep when requests have stopped
//	shortage        how urgently regions need what others have
//	lease_changes   which changes of a token bucket's leases are worth it now
//
// # Remote charges
//
// Another bucket of a strict token bucket can pay for a request that its region denies. internal/remotecharge chooses
// the payer, from the estimates in remote_charges_view.go. While charges serve a key better than leases would,
// strategy_remote_charges.go replaces its strategy, and visits.go spares a new client the first lease. The ledger does
// not see what regions pay, so the Bound also rests on the invariant of that package, and on sharesOutsleepPayment.
// The stories in testdata/remote show the messages.
//
// # Sleeping shares
//
// A region has a standing share of each key, and uses it without a lease. If another region needs
// more than the pool has, regions that do not use their shares get a lease of a few tokens instead.
// These tokens admit their next requests at once. They keep this lease until nobody asks for the key
// any more, so a steady load causes no log entries. sleeping_shares.go says how long such shares
// sleep, and docs/internals/design.md why that is safe.
//
// The package has no clock: the caller passes the leader's monotonic time since the term began.
//
// # Where efficiency is lost
//
// While a region lacks tokens, three things serve nobody: rate that flows into a full bucket, tokens
// in a bucket that does not need them, and rate on its way between regions, for a round trip and about
// two commits. Far from the coordinators the last is nearly all of the loss, and only fewer changes
// lessen it. So the level of a bucket corrects its rate slowly, and at once only if it is full.
//
// Rate and burst are divided apart: a burst is small where tokens would lie, and large where a bucket
// is always empty. There it costs nothing, and a falling load finds room. TestEfficiency measures the
// loss, and package sim/bench does so with the regions' code.
package planner
