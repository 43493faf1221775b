package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

const never = quota.Micros(1<<62 - 1)

// Next starts a round. It returns the operations to propose now, and when to call it again at the
// latest. If propose is set, the caller proposes them even if there are none, because each log entry
// advances the ledger's clock. No operation is proposed again before Done has reported its outcome.
func (t *Term) Next(now quota.Micros, l *ledger.Ledger) (ops []ledger.Op, again quota.Micros, propose bool) {
	t.observe(now, l)
	ops = []ledger.Op{}
	again = never
	for _, lr := range l.Regions() {
		var due quota.Micros
		ops, due = t.regions[lr.Name].dueOps(ops, now, l, lr, t.timing)
		again = min(again, due)
	}
	// Offer and Adopted change the standing shares, and EndSession wakes them. So plans made from the present
	// state would be wrong.
	if !slices.ContainsFunc(ops, changesShares) {
		ops = t.planDue(ops, now, l)
	}
	if len(t.schedule.queue) > 0 {
		again = min(again, t.schedule.queue[0].due)
	}
	tick := t.ticked + quota.MicrosOf(t.timing.Tick)
	if propose = len(ops) > 0 || now >= tick; propose {
		t.ticked = now
		tick = now + quota.MicrosOf(t.timing.Tick)
	}
	return ops, max(now, min(again, tick)), propose
}

func changesShares(op ledger.Op) bool {
	switch op.(type) {
	case ledger.Offer, ledger.Adopted, ledger.EndSession:
		return true
	}
	return false
}

// dueOps appends the operations that are due for one region's session and configuration, and
// returns when the next ones are.
func (r *region) dueOps(ops []ledger.Op, now quota.Micros, l *ledger.Ledger, lr *ledger.Region, timing quota.Timing) ([]ledger.Op, quota.Micros) {
	ops, confirm := r.confirmConfig(ops, now, lr)
	if lr.Session == nil {
		return ops, confirm
	}
	ops, silent := r.endSilent(ops, now, lr.Session, timing)
	ops, offer := r.offerConfig(ops, now, l, lr)
	return ops, min(confirm, silent, offer)
}

// planDue appends the operations of all keys that are due.
func (t *Term) planDue(ops []ledger.Op, now quota.Micros, l *ledger.Ledger) []ledger.Op {
	for range maxPlans {
		if len(ops) >= maxOps {
			return ops
		}
		e := t.schedule.popDue(now)
		if e == nil {
			return ops
		}
		ops = t.plan(ops, now, l, e)
	}
	return ops
}

// plan appends the operations of one key: confirmations, lease changes, or the end of an idle
// account. A key with operations is planned again when their outcome is known.
func (t *Term) plan(ops []ledger.Op, now quota.Micros, l *ledger.Ledger, e *entry) []ledger.Op {
	e.due = never
	div := t.division(now, l, e)
	if div == nil {
		t.schedule.drop(e)
		return ops
	}
	before := len(ops)
	for _, s := range div.allocations {
		if f := t.regions[s.region].flights[e.key]; s.inFlight() && f.applied != nil {
			if d := e.demand(s.region); d != nil {
				if div.scale.dividesTokens && d.epoch < f.epoch { // else the last report is from after the change
					d.refill(now, s.lease())
				}
				d.confirm(now, s, *f.applied)
				if div.limit.Window > 0 { // the answer says how many slots are in use
					d.burst = s.holding.Flight.Lease.Burst
					d.level = d.burst - f.applied.InUse
				}
			}
			if f.applied.NextFree > 0 {
				t.pushElsewhere(now, e)
			}
			ops = append(ops, div.confirm(s, *f.applied))
		}
	}
	t.setWishes(now, div, e)
	var short shortage
	ops, short = div.decide(ops, now, e)
	e.short = short.any()
	if len(ops) > before {
		return ops
	}
	e.forgetIdle(now, div.scale)
	if a := l.Account(e.key); a != nil && l.Idle(a) && !div.busy() && (!div.fixedWindow || now-e.reportedAt >= forgetAge || div.poolFull()) {
		return append(ops, ledger.Drop{Key: e.key})
	}
	if !div.exists && !div.busy() && now >= e.unsureUntil {
		t.schedule.drop(e)
		return ops
	}
	due := div.due
	if div.fixedWindow {
		due = div.fixedWindowDue
		if !div.busy() && !div.held() {
			e.demands = nil // only the drop is left, much later
		}
	}
	wait := due(now, l, e)
	if div.deferred {
		wait = min(wait, now+shortAge)
	}
	t.schedule.requeue(e, max(now+retryAge, wait))
	return ops
}

// busy reports whether any region is active.
func (t *division) busy() bool {
	return slices.ContainsFunc(t.allocations, func(s *allocation) bool { return s.active })
}

// due returns when the key must be planned even if there are no reports: soon if a region lacks
// something, else when a lease becomes idle, or when the pool is full and the account can be
// dropped.
func (t *division) due(now quota.Micros, l *ledger.Ledger, e *entry) quota.Micros {
	if e.short || !t.exists {
		return now + shortAge
	}
	due := never
	for _, s := range t.allocations {
		if d := e.demand(s.region); d != nil && s.active {
			due = min(due, d.lastRequest+t.scale.idleAfter)
		}
	}
	if due < never {
		return due
	}
	if t.held() {
		return now + t.scale.idleAfter
	}
	pool := t.pool
	wait, ok := pool.TimeTo(t.level, max(pool.Burst, 0))
	if !ok || wait == 0 { // a full pool of a window can still remember something
		return now + t.scale.idleAfter
	}
	return now + max(wait, quota.Second)
}
