package outage

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A session can outlast an outage of some seconds, and then Reduce forgives nothing. Say the agents admit 40 in eight
// seconds, under 10 a second. The store's bucket holds only 10 of the 80 that it has refilled meanwhile, so all of that
// debt would lock the client out for three seconds. ForgiveWasted prevents that.
//
// Refill is wasted only while no agent reaches the store. The coordinator knows when that is, because it counts the
// agents that do not.

// idleStore is the latest time of an outage in which no agent has reached the store.
type idleStore struct {
	// failedAt is when the store has last failed this agent, which then asks the coordinator.
	failedAt    time.Duration
	from, until time.Duration
}

// update takes the coordinator's word on whether all agents are without the store.
func (s *idleStore) update(isIdle bool) {
	switch {
	case isIdle && s.until != never:
		s.from = s.failedAt
		s.until = never
	case !isIdle && s.until == never:
		s.until = s.failedAt
	}
}

// ForgiveWasted lowers the debts of bounded buckets by the refill that the store has wasted. Call it when the store
// answers. It counts each outage once.
func (o *Outage) ForgiveWasted(now time.Duration, agents int64, set *rules.Set) {
	o.mu.Lock()
	defer o.mu.Unlock()
	idleFor := quota.MicrosOf(min(now, o.idle.until) - o.idle.from)
	o.idle = idleStore{}
	if idleFor <= 0 {
		return
	}
	for k, f := range o.optimistic.owing {
		_, limit := set.LimitOf(k)
		if limit == nil || f.policy != (bounded{}) || f.sent > 0 {
			continue
		}
		// The region may have had a lease, with any burst up to the limit's.
		room := limit.Burst / quota.Tokens(agents)
		wasted := max(0, f.part.Rate.In(idleFor).Tokens-room)
		// Refill that was wasted before an admission cannot pay for it.
		level, surplus := f.refilled(f.policy.refillTime(o, k, f, quota.MicrosOf(now)))
		f.owed = min(f.owed, max(f.owed-wasted, room-level+surplus))
	}
}
