package draw

import (
	"math/rand/v2"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// RandomizeWish drops what the planner proposes for a key. Usually it proposes a random allowance instead, for the key
// or its class.
func RandomizeWish(r *rand.Rand, p *budget.Command, k quota.Key, class string, limit quota.Tokens) {
	i := slices.IndexFunc(p.Bookings, func(bk budget.Booking) bool { return bk.Shard == usage.ShardOf(k) })
	if i < 0 {
		return
	}
	wish := func() quota.Tokens {
		return max(usage.None, quota.Token*quota.Tokens(r.Int64N(2*limit.Floor()+2)-limit.Floor()/2))
	}
	t := &p.Bookings[i].Wishes
	t.Exceptions = slices.DeleteFunc(t.Exceptions, func(a usage.Allowance) bool { return a.Name == string(k) })
	switch r.IntN(4) {
	case 0:
		t.Defaults = append(t.Defaults, usage.Allowance{Name: class, Tokens: wish()})
	case 1, 2:
		t.Exceptions = append(t.Exceptions, usage.Allowance{Name: string(k), Tokens: wish()})
	}
}
