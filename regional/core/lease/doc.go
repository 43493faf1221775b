// Package lease is the region's side of sessions and leases: what to say to the
// coordinator next, what its answers allow, and the standing shares.
//
// All leases of a region live on its session. The keeper counts the session's
// life from before it sends a sync, so the coordinator, which counts from after
// its leadership check, always waits longer:
//
//	agent        t_send ─────────── TTL*(1-2*rho) - delta ──► leases end
//	                 \            / answer, at most 2 s old
//	coordinator       check ───────────── TTL + guard ──────────────► session ends
//
// An answer also says for how long the standing shares of other regions sleep for certain, counted
// in the same way. No lease is used longer than that.
//
// Time is measured by the fastest of three clocks. When they disagree, or the
// store's clock disagrees with them, the deadline in the store may be wrong: the
// keeper drops the session and asks for another.
//
// An Adoption is the configuration that the region has adopted. It knows the standing share of each
// key, and the level of a bucket that has no record.
//
// Invariant: a deadline is computed only from the store's time before a sync was sent, and only for
// the session that the answer to this sync names. An answer that came late or twice, or while a
// clock jumped, sets no deadline.
package lease
