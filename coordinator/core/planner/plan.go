package planner

import (
	"container/heap"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// planDue appends the operations of the keys that are due, as many as a round has room for. The lanes take turns.
func (b *schedule) planDue(ops []ledger.Op, now quota.Micros, l *ledger.Ledger, t *Term) []ledger.Op {
	due := b.dueLanes(now)
	if len(due) == 0 {
		return ops
	}
	space := new(workspace)
	line := due
	for plans := 0; plans < maxPlans && len(ops) < maxOps && len(line) > 0; plans++ {
		n := line[0]
		line = line[1:]
		ops = b.planFirst(space, n, ops, now, l, t)
		if n.nextDue() <= now {
			line = append(line, n)
		}
	}
	for _, n := range due {
		n.endRound(now)
	}
	return ops
}

// planFirst takes the first key out of a lane's queue, and appends its operations: confirmations, lease changes, or the
// end of an idle account. A key with operations is planned again when their outcome is known.
func (b *schedule) planFirst(
	space *workspace, n *lane, ops []ledger.Op, now quota.Micros, l *ledger.Ledger, t *Term,
) []ledger.Op {
	e := heap.Pop(&n.queue).(*entry)
	e.due = never
	if e.restAt <= now {
		e.restAt = never
	}
	div := space.newDivision(now, l, t, e)
	if div == nil {
		b.remove(e)
		return ops
	}
	div.ops = ops
	if div.reliesOnCharges() {
		div.decide = decideByCharges
	}
	e.short = div.decide(div)
	if div.lacksRate {
		div.noteRationed()
	}
	if len(div.ops) > len(ops) {
		return div.ops
	}
	full := div.level >= max(div.pool.Burst, 0) // as the pool of a fixed window is if there has never been a request
	switch until := div.remembersPayersUntil(); {
	case now < until && !div.held() && !div.busy() && !div.deferred:
		e.due = min(until, div.lookAt)
		heap.Push(&n.queue, e)
	case div.exists && l.Idle(l.Account(e.key)) && !div.busy() && (full || now-e.reportedAt >= div.scale.keepAge):
		ops = append(ops, ledger.Drop{Key: e.key})
	case !div.exists && !div.busy() && now >= max(e.unsureUntil, until):
		b.remove(e)
	default:
		e.due = max(now+retryAge, div.nextPlan())
		heap.Push(&n.queue, e)
	}
	e.forgetIdle(now, div.scale) // last, because allocations point to the demands
	return ops
}

// nextPlan returns when the key must be planned even if there are no reports: soon if a region lacks something or a change waits.
func (div *division) nextPlan() quota.Micros {
	switch due := min(div.due(div), div.lookAt, div.drainDue()); {
	case !div.deferred && div.reliesOnCharges():
		return div.lookAt
	case div.entry.short || !div.exists:
		return div.now + shortAge
	case div.deferred:
		return min(due, div.now+shortAge)
	default:
		return due
	}
}

// leaseDue returns when a lease becomes idle, or else when the pool is full and the account can be dropped.
func leaseDue(div *division) quota.Micros {
	due := never
	for _, a := range div.allocations {
		if a.active() {
			due = min(due, a.demand.lastRequest+div.scale.idleAfter)
		}
	}
	if due < never {
		return due
	}
	wait, ok := div.pool.TimeTo(div.level, max(div.pool.Burst, 0))
	if div.held() || !ok || wait == 0 { // a full pool of a window can still remember something
		return div.now + div.scale.idleAfter
	}
	return div.now + max(wait, quota.Second)
}
