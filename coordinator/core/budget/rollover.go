package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// An account closes an ended period when it is next charged, but idle accounts need their invoices and events too. So
// the leader posts rollovers (Command.Turn), which bring all accounts of a shard up to date. It posts a few shards at a
// time, so that the end of a month does not stall the Raft log.

// rollOverShard applies the last edit of the rules to the accounts of a shard, and closes their periods that have
// ended.
func (b *Books) rollOverShard(i int) {
	b.catchUpShard(i)
	if b.lag.Shards.Has(i) { // some accounts are still behind, and a later rollover goes on
		return
	}
	s := &b.shards[i]
	next := never
	for k, a := range s.accounts.all {
		due := a.dueAt(&b.accountContext)
		if due <= b.now {
			b.apply(k, a, func() []Event { return a.rollOver(&b.accountContext) })
			b.recordChanges(byOperation)
			due = a.dueAt(&b.accountContext)
		}
		next = min(next, due)
	}
	s.due = next
}

// rollOverAllDue brings all accounts up to date. A shard that is not due would not change, so it does not matter that
// nodes may differ in which ones they visit.
func (b *Books) rollOverAllDue() {
	for i := range b.shards {
		for b.lag.Shards.Has(i) {
			b.catchUpShard(i)
		}
	}
	for i := range b.shards {
		if b.needsRollover(i, b.now) {
			b.rollOverShard(i)
		}
	}
}

// needsRollover reports whether a rollover at the given time may change a shard.
func (b *Books) needsRollover(shard int, at quota.Micros) bool {
	return b.behaviour.isDue(&b.shards[shard], at) || b.lag.Shards.Has(shard)
}

// isDue reports whether a period of a shard may have ended at some time, or may lack its end.
func (newestVersion) isDue(s *shard, at quota.Micros) bool { return s.due <= at }

// NextTurn returns the next shards to roll over, out of among: as many as have sweepAccounts accounts together, but at
// least one if any is due.
func (b *Books) NextTurn(among usage.Set) usage.Set {
	next, _ := b.nextRollover(among, 0, b.now)
	return next
}

// nextRollover is NextTurn at a given time. It starts at the shard first, and also returns where the next call should
// start.
func (b *Books) nextRollover(among usage.Set, first int, at quota.Micros) (due usage.Set, next int) {
	accounts := 0
	for n := range usage.Shards {
		shard := (first + n) % usage.Shards
		if !among.Has(shard) || !b.needsRollover(shard, at) {
			continue
		}
		accounts += b.shards[shard].accounts.len()
		if due != 0 && accounts > sweepAccounts {
			return due, shard
		}
		due |= usage.Only(shard)
	}
	return due, first
}

// Calendars returns the calendars whose windows the leader must post, sorted.
func (b *Books) Calendars() []rules.Calendar { return slices.Clone(b.calendars.needed) }

// Windows returns the present windows, sorted by calendar.
func (b *Books) Windows() (all []Window) {
	byCalendar := func(x, y Window) int { return cmp.Compare(x.Calendar, y.Calendar) }
	return slices.SortedFunc(maps.Values(b.calendars.windows), byCalendar)
}
