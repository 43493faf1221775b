package ratemodel

import (
	"slices"
	"time"
)

// The twin of a key has the same requests, under a rule that has always had the key's present limit, in a cluster that
// has always had the present regions. A key without recent requests is due all that its twin is: see "Edits" in
// docs/guarantees.md.

// leaseMemory is how long a region remembers a key whose lease has ended, beyond its refill time.
const leaseMemory = time.Hour

// Ask notes that a key sends a request, whatever the answer will be.
func (m *Model) Ask(k Key) {
	c := m.counters[k]
	c.asked = append(c.asked, m.now())
}

// matchesTwin reports whether no edit may cost a key anything from some time on. All edits must be in effect by then,
// and the key must have been idle while they were made.
func (m *Model) matchesTwin(c *counter, from time.Duration) bool {
	l := c.current()
	if l.Enforcement != Strict || l.Algorithm == SlidingWindow || m.quorumLost || from < m.rolloutEnd {
		return false
	}
	idleFrom := m.rolloutEnd - c.memory()
	isRecent := func(at time.Duration) bool { return idleFrom <= at && at < m.rolloutEnd }
	return !slices.ContainsFunc(c.asked, isRecent)
}

// memory returns how long the cluster may remember a request. Leases move until the key has refilled, and the record of
// the last one is then kept for another refill time.
func (c *counter) memory() time.Duration {
	longest := c.current().recoveryTime()
	for p := range c.former {
		longest = max(longest, p.recoveryTime())
	}
	return 2*longest + leaseMemory
}
