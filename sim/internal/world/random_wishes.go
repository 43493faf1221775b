package world

import (
	"math/rand/v2"
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/bookcheck"
	"github.com/quorate/quorate/sim/internal/draw"
)

// randomizeWish drops what the planner proposes for a key. Usually it proposes a random allowance instead, for the key
// or its class.
func randomizeWish(r *rand.Rand, p *budget.Posting, k quota.Key, class string, limit quota.Tokens) {
	i := slices.IndexFunc(p.Bookings, func(bk budget.Booking) bool { return bk.Shard == budget.ShardOf(k) })
	if i < 0 {
		return
	}
	wish := func() quota.Tokens {
		return max(budget.None, quota.Token*quota.Tokens(r.Int64N(2*limit.Floor()+2)-limit.Floor()/2))
	}
	t := &p.Bookings[i].Wishes
	t.Exceptions = slices.DeleteFunc(t.Exceptions, func(a budget.Allowance) bool { return a.Name == string(k) })
	switch r.IntN(4) {
	case 0:
		t.Defaults = append(t.Defaults, budget.Allowance{Name: class, Tokens: wish()})
	case 1, 2:
		t.Exceptions = append(t.Exceptions, budget.Allowance{Name: string(k), Tokens: wish()})
	}
}

var _ = activity(draw.RandomCustomerWishes, func(w *World) {
	if c := w.company; c != nil {
		c.tamperRate = draw.OneOf(c.rand, 0.3, 1)
	}
})

// tamper randomizes the wishes of a round for a company's customers. It spares guests, who have no records, because a
// wish would reopen an erased account.
func (c *company) tamper(p *budget.Posting) {
	if c == nil || c.tamperRate == 0 || c.w.healed || c.rand.Float64() >= c.tamperRate {
		return
	}
	c.w.count("rounds with random wishes for customers")
	for i := range p.Bookings {
		// Older versions let a planner postpone the check of a shard for ever.
		p.Bookings[i].StaysStale = bookcheck.CapsEveryKey(c.w.truth.Version())
	}
	for _, b := range c.buyers {
		for _, k := range b.counts {
			if _, l := c.w.truth.Current().Rules().BudgetOf(k); l != nil && b.kind != guest {
				randomizeWish(c.rand, p, k, l.Class(), quota.Whole(uint64(proTimes*c.tariff.requests)))
			}
		}
	}
}
