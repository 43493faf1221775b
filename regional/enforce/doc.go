// Package enforce makes one decision: it turns a request into rules, the rules
// into buckets, asks the region's store once, and turns the answer into a
// status per descriptor with the reason for it.
//
//	request ──► rules.Match ──► counts ──► Store.Take ──► statuses
//	                               │            │
//	           zero, too large ◄───┘            ├─► stale: refresh, once more
//	           (without store)                  ├─► more may come: wait for it, once more
//	                                            └─► store away: the fallback
//
// The stories in testdata show how that goes: begin with first_lease.txt.
//
// If a descriptor brings a limit of its own (an override), only that limit counts it, in a bucket
// of its own (rules.Set.Overridden).
//
// Limits of a day or more are budgets, which package budget counts: see budgets.go.
//
// Unless it must be exact, an agent puts copies (copies.go) in front of the store. They answer for
// busy keys with prefetched tokens, and for keys that were denied just now. A request that
// prefetched tokens have paid for is remembered for a second (repeat.go), so that the next one need
// not be planned.
//
// The package also has the fallback: what happens to each rule while the store is away, and the
// debt that is charged to the store when it is back.
//
// The delays of shaped limits are computed from the store's answers. delay.go says how much can
// leave them in any time.
//
// Invariant: tokens from the store pay for every admitted request, in one step for all its keys, or
// prefetched tokens do. While the store is away, a local bucket pays. It has this agent's part of
// the region's standing share, and owes the tokens to the store. The only exceptions are the
// policies on_disconnect: allow, on_store_failure: allow and on_cold_start: admit. A store call
// whose outcome is unknown counts as spent, and is never sent again.
package enforce
