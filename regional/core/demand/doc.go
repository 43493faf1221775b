// Package demand counts what the region needs of each key, from its decisions.
//
// Every decision is observed: what was asked for, what was admitted, what was left. The tracker sums
// this per key. For the next sync it returns the sums of the keys that changed. It reports arrivals,
// not only consumption: if shares followed consumption, a busy region would starve. A request that
// waits counts as admitted until it is decided: see observe in shard.go.
//
// An observation is reported at one of three speeds: an urgent one at once (Tracker.Observe), a pressing one in a sync
// of its own (Tracker.Pressing), and a calm one with the next renewal of the session (calm.go).
//
// Invariant: every admitted cost appears in exactly one collected report, unless the tracker had to
// forget the key for lack of room. Memory is bounded, however many keys there are.
package demand
