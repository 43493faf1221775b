// Package bucket is the arithmetic of a region's token buckets: the reference
// that the Redis scripts of package redisbucket must match to the micro-token.
//
// A store holds one record for each key that was ever charged, and one state of the region: its
// incarnation, its session with a deadline, and the version of its configuration. The store decides
// in one step whether a bucket uses a lease or the region's standing share, from the record, the
// state and its own clock. So two agents of a region can never disagree:
//
//	                 same incarnation and session, before the deadline
//	record on lease ------------------------------------------------> lease
//	       |
//	       | otherwise (no lease, older session, deadline passed)
//	       v
//	standing share: level cut to its burst, then refilled at its rate only
//
// The stories in testdata show it: begin with lease.txt.
//
// A lease may be smaller than the standing share. Then the share sleeps, and other regions may use
// it. When the lease ends, the region has the smaller of lease and share. When it has heard nothing
// from the coordinator for a minute, the share wakes, without tokens. The region's session cannot
// be renewed after that: see Store.Renew.
//
// Agents prefetch tokens of busy keys. They use them for at most 0.1 seconds without asking the
// store (prefetch.go).
//
// A bucket of a fixed window has no rate. Its record is kept until the window is over, not until
// the bucket is full. A sliding window does not refill: it has slots that are in use for a time,
// see Log.
//
// Invariants:
//
//   - A missing record is not a full bucket: its level is what the Standing says.
//   - A bucket's timestamp is its own high-water mark; time that goes backward
//     refills nothing, and time is never refilled twice.
//   - A take charges all its buckets or none, and gives back to all of them or none.
//   - In any window, charges minus refunds, each counted when it happens, are at most burst +
//     rate*window, plus Debt if asks have one. The level is never above the burst, and a take never
//     brings it below -Debt. In a sliding window, only settlements exceed the burst.
//   - A debt (a level below zero) stays with the record when the capacity changes. The refill or a
//     credit pays it. The record is kept until then, for at most 20 years. If the store is lost,
//     the debt is lost. A bucket that has the whole limit converts its debt: see limit_change.go.
//   - Takes that are served in one step have the same results as one after another.
//   - Rounding favours the limit and never accumulates: the timestamp advances
//     only by the time that was turned into tokens.
//
// Store is the in-memory reference; the simulator runs on it.
package bucket
