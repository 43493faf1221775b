package outage

import (
	"time"

	"github.com/quorate/quorate/regional/lease"
)

// Every request has to find out whether the store is healthy. These methods do that with atomic operations, so that
// a request takes no lock for it.

// Down reports whether there is an outage.
func (o *Outage) Down() bool { return o.down.Load() }

// doubtTime is longer than a catch-up, and than the pause between two polls of a store that hangs in part.
const doubtTime = 3 * time.Second

// HasJustFailed reports whether there is an outage, or has been one a moment ago. That holds throughout while one node
// of a Redis Cluster is down, although each answer of another node ends the outage.
func (o *Outage) HasJustFailed(now time.Duration) bool {
	return o.Down() || now < time.Duration(o.doubtUntil.Load())
}

// answerPrecision is how much answeredAt may lag, so that few requests write it.
const answerPrecision = 100 * time.Millisecond

// End records that the store has answered. If that ends an outage with debts, it asks for them to be charged.
func (o *Outage) End(now time.Duration) {
	isDown := o.down.Load()
	if isDown && o.isLong(now) {
		o.catchUpUntil.Store(int64(now + catchUpTime))
	}
	if now-time.Duration(o.answeredAt.Load()) >= answerPrecision {
		o.answeredAt.Store(int64(now))
	}
	if isDown && o.down.CompareAndSwap(true, false) && o.hasDebts.Load() {
		o.chargeSoon()
	}
}

// HasDebts reports whether the store is still to be charged for any key. DebtOf answers for one.
func (o *Outage) HasDebts() bool { return o.hasDebts.Load() }

// Ahead returns the newer rules that the coordinator has sent during an outage, or nil. They apply only while Down.
func (o *Outage) Ahead() *lease.Adoption { return o.ahead.Load() }

// Agents returns how many agents the coordinator has counted in this outage, 0 for none.
func (o *Outage) Agents() int { return int(o.agents.Load()) }
