package bookkeeper

import (
	"cmp"
	"math"
	"slices"
)

// Seats is the usage of one period since its last reset. The zero value is an unused period.
type Seats struct {
	// Imported is usage that takes seats, but is billed elsewhere.
	Imported int64
	// Forgiven is what had been included at the last reset.
	Forgiven int64
	served   []group
}

// group is tokens that were served under one limit.
type group struct{ limit, tokens int64 }

// Serve records a final cost, and the limit under which it was served.
func (s *Seats) Serve(cost, limit int64) {
	s.served = append(slices.Clip(s.served), group{limit, cost}) // copies of s share the list
}

// highestLimit returns how many tokens the period could have included, if its own limit is own.
func (s *Seats) highestLimit(own int64) int64 {
	for _, g := range s.served {
		if g.tokens > 0 {
			own = max(own, g.limit)
		}
	}
	return max(0, own-s.Imported) + s.Forgiven
}

// Entitlement returns how many tokens the period can include, if its own limit is own.
func (s *Seats) Entitlement(own int64) int64 {
	all := append(slices.Clone(s.served), group{own, math.MaxInt64})
	slices.SortFunc(all, func(x, y group) int { return cmp.Compare(y.limit, x.limit) })
	seated := s.Forgiven
	highestFree := int64(math.MaxInt64)
	for _, g := range all {
		highestFree = min(highestFree, g.limit)
		taken := max(0, min(g.tokens, highestFree-s.Imported))
		highestFree -= taken
		seated += taken
	}
	return seated
}
