package bookcheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// TookAlone tells an ask that an agent has counted in its memory. onlyBy are the agent's rules if the region has never
// had another agent, and otherwise nil. Such an agent is held to the Bound of a strict budget, as the store is.
func (s *Store) TookAlone(agent string, a *budget.Ask, v *budget.Verdict, onlyBy *rules.Set) {
	ch := s.count(agent, a, v)
	if ch == nil || ch.net < 0 {
		return
	}
	h, shard := s.c.of(a.Key), budget.ShardOf(a.Key)
	tableAt := s.bookedStep(shard, s.lines[shard].last)
	ch.most = s.limitSince(h, tableAt)
	ch.local = a.LocalFirst && !ch.late
	_, own := onlyBy.BudgetOf(a.Key)
	switch {
	case ch.late || ch.local:
	case onlyBy == nil || s.faults > 0 && !s.sound.Has(shard):
		s.c.Log.Apply(tolerance.WithoutStore, ch.key)
		return
	case tableAt < s.revokedAt:
		s.leaveOutOfBound(ch)
		return
	case own != nil && h.limit != nil && alike(own, h.limit):
		ch.checked = min(a.Need, ch.net)
		ch.allowance = v.Allowance
		s.boundInMemory[a.Key] = true
	}
	s.noteTolerance(ch, h)
}

// count adds a charge to the memory of an agent. It returns nil for nothing.
func (s *Store) count(agent string, a *budget.Ask, v *budget.Verdict) *charge {
	if s == nil {
		return nil
	}
	ch := s.charge(a, v)
	if ch != nil {
		l := &s.memory(agent)[budget.ShardOf(ch.key)]
		l.open = append(l.open, ch)
	}
	return ch
}

// GaveBack tells that an agent undoes an amount of an ask that it has sent to the store. If the Bound also has what the
// agent has admitted in its place, the refund counts from the store's charge on.
func (s *Store) GaveBack(agent string, a *budget.Ask, amount quota.Tokens) {
	refund := s.count(agent, &budget.Ask{Key: a.Key, Cost: -amount}, new(budget.Verdict))
	if refund == nil || amount < 0 || !s.boundInMemory[a.Key] {
		return
	}
	h := s.c.of(a.Key)
	if at := slices.Index(h.charges, s.taken[a]); at >= 0 {
		h.charges = slices.Insert(h.charges[:len(h.charges)-1], at, refund)
	}
}

// Waived checks an amount that an agent gives back in doubt, although it could ask a leader who has seen all batches
// since the request. The region must have reported that much of the key, at that time.
func (s *Store) Waived(a *budget.Ask, amount quota.Tokens) {
	mayHaveIt := func(e budget.Entry) bool {
		isEnough := amount <= e.Net || e.Netted != 0 || a.Need == 0
		return isEnough && e.Made <= a.Made && a.Made < e.Latest+budget.TimeGrain
	}
	if s != nil && (amount > a.Cost || !slices.ContainsFunc(s.reported[a.Key], mayHaveIt)) {
		s.c.Violate("Paid", "%s refunds %v of %s for a call that it has never reported", s.region, amount, a.Key)
	}
}

// RuledOut checks a cost in doubt that an agent does not give back. It returns what the store had charged and has lost.
func (s *Store) RuledOut(a *budget.Ask) (lost quota.Tokens) {
	if s == nil || s.taken[a] == nil {
		return 0
	}
	ch := s.taken[a]
	if ch.booked > 0 || s.waiting()[ch] {
		s.c.Violate("Paid", "%s keeps %v of %s for a call that it has given up", s.region, ch.net, a.Key)
	}
	return ch.net
}
