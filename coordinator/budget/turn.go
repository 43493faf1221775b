package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// The leader turns one shard after the other: that closes the ended periods of accounts which nobody has charged since.

// turn applies the last edit of the rules to the accounts of a shard, and closes their periods that have ended.
func (b *Books) turn(i int) {
	b.catchUpShard(i)
	if b.lag.Shards.Has(i) {
		return
	}
	s := &b.shards[i]
	s.due = never
	for k, a := range s.accounts {
		due := a.dueAt(&b.moment)
		if due > b.now {
			s.due = min(s.due, due)
			continue
		}
		b.apply(k, a, func() []Event { return a.rollOver(&b.moment) })
	}
	s.edits++ // also for the periods that bookings have closed since the shard became due
}

// turnAllDue brings all accounts up to date. A shard that is not due would not change, so it does not matter that
// nodes may differ in which ones they visit.
func (b *Books) turnAllDue() {
	for i := range b.shards {
		for b.lag.Shards.Has(i) {
			b.catchUpShard(i)
		}
	}
	for i := range b.shards {
		if b.needsTurn(i, b.now) {
			b.turn(i)
		}
	}
}

// needsTurn reports whether a turn at some time may change a shard.
func (b *Books) needsTurn(shard int, at quota.Micros) bool {
	return b.behaviour.isDue(&b.shards[shard], at) || b.lag.Shards.Has(shard)
}

// isDue reports whether a period of a shard may have ended at some time, or may lack its end.
func (newestVersion) isDue(s *shard, at quota.Micros) bool { return s.due <= at }

// NextTurn returns the first of some shards that need a turn: one, or as many as one entry should visit.
func (b *Books) NextTurn(among Set) Set {
	next, _ := b.nextTurn(among, 0, b.now)
	return next
}

// nextTurn is NextTurn for some time. It begins with the shard first, and also returns where to begin the next time.
func (b *Books) nextTurn(among Set, first int, at quota.Micros) (turn Set, next int) {
	accounts := 0
	for n := range Shards {
		shard := (first + n) % Shards
		if !among.Has(shard) || !b.needsTurn(shard, at) {
			continue
		}
		accounts += len(b.shards[shard].accounts)
		if turn != 0 && accounts > sweepAccounts {
			return turn, shard
		}
		turn |= Only(shard)
	}
	return turn, first
}

// Calendars returns those whose windows the leader must name, sorted.
func (b *Books) Calendars() []rules.Calendar { return slices.Clone(b.calendars.needed) }

// Windows returns the present windows, sorted by calendar.
func (b *Books) Windows() (all []Window) {
	byCalendar := func(x, y Window) int { return cmp.Compare(x.Calendar, y.Calendar) }
	return slices.SortedFunc(maps.Values(b.calendars.windows), byCalendar)
}
