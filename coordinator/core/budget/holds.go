package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file lets the holds of crashed calls expire (account_hold.go). The clock alone must not decide that. A
// partitioned region may have settled the call in time, and its cost is not booked yet. If the other regions got the
// held quota, a strict limit would be exceeded. So holds expire only while every region reports.

// holdGrace is how long a hold is kept after its time, so that its settlement is reported, or its region noticed to be
// silent.
const holdGrace = silentAfter + reportDelay

// expireHolds drops the holds of a shard whose time is over.
func (b *Books) expireHolds(shard int) {
	isOver := func(h Hold) bool { return h.Until <= b.now-holdGrace }
	s := &b.shards[shard]
	s.firstExpiry = never
	for k, a := range s.accounts.all {
		if len(a.holds) == 0 || !isOver(a.holds[0]) {
			s.firstExpiry = min(s.firstExpiry, a.firstExpiry())
			continue
		}
		b.change(k, a, func() { a.dropHolds(isOver) })
	}
}

// dueExpiries returns Command.Expire for a tick. at is the time of its command.
func (p *Planner) dueExpiries(now, at quota.Micros, b *Books) (due usage.Set) {
	accounts := 0
	for shard := 0; shard < usage.Shards && accounts < sweepAccounts; shard++ {
		if s := &b.shards[shard]; s.firstExpiry <= at-holdGrace {
			due |= usage.Only(shard)
			accounts += s.accounts.len()
		}
	}
	if due == 0 || b.Behind() != 0 {
		return 0
	}
	for _, r := range b.regions {
		if p.mayOweSettlements(now, b, r) {
			return 0
		}
	}
	return due
}

// mayOweSettlements reports whether a region may have settled calls that it has not been able to report.
func (p *Planner) mayOweSettlements(now quota.Micros, b *Books, r *region) bool {
	pr := p.peer(r)
	if pr.lastSeen == 0 || pr.silent(now) {
		hasLeft := isDrained(b, r) && !b.Holds(r.name)
		return r.hasReported() && !hasLeft
	}
	hasJustReturned := now-pr.returnedAt < reportDelay
	return hasJustReturned || b.absences.since(r.name, b.now) != never
}

// hasReported reports whether a batch of the region has ever been booked, if only before a restore.
func (r *region) hasReported() bool {
	for i := range r.lines {
		if booked := &r.lines[i]; booked.at != 0 || booked.number != 0 {
			return true
		}
	}
	return false
}
