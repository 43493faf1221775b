package draw

import (
	"math/rand/v2"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// RandomizeWish drops what the planner proposes for a key. Usually it proposes a random allowance instead, for the key
// or its class.
func RandomizeWish(r *rand.Rand, p *budget.Posting, k quota.Key, class string, limit quota.Tokens) {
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
