package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file lets the holds of crashed calls expire (account_hold.go). For a strict budget, the clock alone must not
// decide that. A partitioned region may have settled the call in time, and its cost is not booked yet. If the other
// regions got the held quota, the limit would be exceeded. So such a hold waits until its own region reports. A
// local-first budget promises no such bound, and its holds never wait.

// holdGrace is how long a hold is kept after its time, so that its settlement is reported, or its region noticed to be
// silent.
const holdGrace = silentAfter + reportDelay

func (h Hold) isOverdue(now quota.Micros) bool { return h.Until <= now-holdGrace }

// waitsFor reports whether one of the account's holds must outlast its time while a region does not report.
func (a *account) waitsFor(h Hold, region string) bool {
	return h.mayBeOf(region) && !a.limit.IsLocalFirstBudget()
}

// expireHolds drops the overdue holds of a shard, except those that wait for one of the awaited regions.
func (b *Books) expireHolds(shard int, awaited []string) {
	s := &b.shards[shard]
	s.firstExpiry = never
	for k, a := range s.accounts.all {
		isOver := func(h Hold) bool {
			waits := func(region string) bool { return a.waitsFor(h, region) }
			return h.isOverdue(b.now) && !slices.ContainsFunc(awaited, waits)
		}
		if !slices.ContainsFunc(a.holds, isOver) {
			s.firstExpiry = min(s.firstExpiry, a.firstExpiry())
			continue
		}
		b.change(k, a, func() { a.dropHolds(isOver) })
	}
}

// dueExpiries returns Command.Expire and Command.Awaited for a tick. at is the time of its command.
func (p *Planner) dueExpiries(now, at quota.Micros, b *Books) (due usage.Set, awaited []string) {
	due = b.shardsWithOverdueHolds(now, at)
	if due == 0 || b.Behind() != 0 {
		return 0, nil
	}
	awaited = p.awaited(now, b)
	if len(awaited) > 0 && !b.behaviour.tellsHoldsApart() {
		return 0, nil
	}
	return due, awaited
}

// shardsWithOverdueHolds returns shards that may have overdue holds at some time of the books, with about sweepAccounts
// accounts at most. A shard stays due while its holds wait, so another one comes first in each tick.
func (b *Books) shardsWithOverdueHolds(now, at quota.Micros) (due usage.Set) {
	first := int(now / TickEvery % usage.Shards)
	accounts := 0
	for i := 0; i < usage.Shards && accounts < sweepAccounts; i++ {
		shard := (first + i) % usage.Shards
		if s := &b.shards[shard]; s.firstExpiry <= at-holdGrace {
			due |= usage.Only(shard)
			accounts += s.accounts.len()
		}
	}
	return due
}

// HoldsAwait returns the absent regions that keep overdue holds of a key from expiring, sorted.
func (p *Planner) HoldsAwait(now quota.Micros, b *Books, k quota.Key) []string {
	delaysNone := func(region string) bool { return !b.hasHoldsWaitingFor(b.view(k), region) }
	return slices.DeleteFunc(p.absentAndAwaited(now, b), delaysNone)
}

// AnyHoldsAwait is HoldsAwait for all keys. In large books it looks only at a sample of those with overdue holds.
func (p *Planner) AnyHoldsAwait(now quota.Micros, b *Books) []string {
	delaysNone := func(region string) bool {
		for shard := range b.shardsWithOverdueHolds(now, b.now).Each() {
			for _, a := range b.shards[shard].accounts.all {
				if b.hasHoldsWaitingFor(a, region) {
					return false
				}
			}
		}
		return true
	}
	return slices.DeleteFunc(p.absentAndAwaited(now, b), delaysNone)
}

// hasHoldsWaitingFor reports whether an account has overdue holds that cannot expire while a region does not report.
func (b *Books) hasHoldsWaitingFor(a *account, region string) bool {
	return slices.ContainsFunc(a.holds, func(h Hold) bool {
		waits := a.waitsFor(h, region) || !b.behaviour.tellsHoldsApart()
		return h.Tokens > 0 && h.isOverdue(b.now) && waits
	})
}

// awaited returns the regions that may have unreported settlements, sorted.
func (p *Planner) awaited(now quota.Micros, b *Books) (names []string) {
	for _, r := range b.regions {
		if p.mayOweSettlements(now, b, r) {
			names = append(names, r.name)
		}
	}
	return names
}

// absentAndAwaited is awaited without the regions that have returned, and only need a moment to report their backlog.
func (p *Planner) absentAndAwaited(now quota.Micros, b *Books) []string {
	return slices.DeleteFunc(p.awaited(now, b), func(region string) bool {
		pr := p.regions[region]
		return !pr.silent(now) && len(partialAbsences(region, pr.storeOutage, now, b.now)) == 0
	})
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
