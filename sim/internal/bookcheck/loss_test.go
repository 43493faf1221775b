package bookcheck

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// lossyStore is a store with an allowance of 10 that never reports, so each fault may lose 20.
type lossyStore struct {
	*Store
	rules   *rules.Set
	copies  budget.Booking
	writeID uint64
}

func (s *lossyStore) take(cost quota.Tokens, writeID usage.WriteID) {
	a := askOfAnn(cost)
	a.Need = max(0, cost)
	a.WriteID = writeID
	s.Took([]usage.Check{*a}, []usage.Verdict{{Allowance: quota.Whole(10)}}, true, s.rules)
}

func (s *lossyStore) check(tokens uint64) { s.take(quota.Whole(tokens), usage.WriteID{}) }

func (s *lossyStore) reserve(tokens uint64) { s.takeWithCopy(quota.Whole(tokens)) }

func (s *lossyStore) refund(tokens uint64) { s.takeWithCopy(-quota.Whole(tokens)) }

func (s *lossyStore) takeWithCopy(cost quota.Tokens) {
	s.writeID++
	s.take(cost, usage.WriteID{Series: 1, Number: s.writeID})
	s.copies.Entries = append(s.copies.Entries, askOfAnn(cost).Entry(cost))
	s.copies.Recovered = append(s.copies.Recovered, usage.NewWriteIDSet(1, s.writeID))
}

func (s *lossyStore) loseData() {
	s.Fault()
	s.lines[usage.ShardOf(ann)] = line{last: 2}
}

func TestARecoveredRefundExcusesOnlyTheLossThatItMadeRoomFor(t *testing.T) {
	// Each row loses exactly what is tolerated, and calls exceed where one more token must be too much.
	for name, play := range map[string]func(s *lossyStore, exceed func()){
		"its amount is spent again": func(s *lossyStore, exceed func()) {
			s.check(20)
			s.refund(7)
			s.check(7)
			exceed()
		},
		"it exceeds the usage": func(s *lossyStore, exceed func()) {
			s.check(2)
			s.refund(9)
			s.check(20)
			exceed()
		},
		"it follows the last charge": func(s *lossyStore, exceed func()) {
			s.check(20)
			exceed()
			s.refund(7)
		},
		"it settles a reservation": func(s *lossyStore, exceed func()) {
			s.check(10)
			s.reserve(7)
			s.refund(7)
			s.check(10)
			exceed()
		},
		"the usage was lost in an earlier fault": func(s *lossyStore, exceed func()) {
			s.check(20)
			s.loseData()
			s.refund(7)
			s.check(20)
			exceed()
		},
	} {
		t.Run(name, func(t *testing.T) {
			wantTightBound(t, "Booked", func(store *Store, set *rules.Set, more quota.Tokens) {
				shard := usage.ShardOf(ann)
				s := &lossyStore{Store: store, rules: set, copies: budget.Booking{Shard: shard, ID: 3, Prev: 2}}
				s.firstRound()
				play(s, func() { s.take(more, usage.WriteID{}) })
				s.loseData()
				command := &budget.Command{Now: someNoon, Region: "eu", Bookings: []budget.Booking{s.copies}}
				s.c.Posted(command, usage.Only(shard), false)
			})
		})
	}
}

func TestABatchIsBookedAgainWithoutTheCopiesThatARestoreHasLost(t *testing.T) {
	a := newDailyAccount(t)
	a.Violate = func(promise, format string, args ...any) { t.Errorf(promise+": "+format, args...) }
	s := &lossyStore{Store: a.Store("eu")}
	s.refund(5)
	s.loseData()
	restored := a.Backup()
	empty := budget.Booking{Shard: usage.ShardOf(ann), Prev: 2, ID: 3}
	withCopies := empty
	withCopies.Entries = s.copies.Entries
	withCopies.Recovered = s.copies.Recovered
	a.book("eu", &withCopies)
	restored()
	a.book("eu", &empty)
}
