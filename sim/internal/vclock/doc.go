// Package vclock is virtual time: a queue of events in true time, and the clocks of machines, which
// may be wrong.
//
// One goroutine runs everything. Events at the same time run in the order in which they were
// queued, so that a run depends only on its seed.
package vclock
