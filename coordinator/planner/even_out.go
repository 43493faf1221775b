package planner

import (
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// evenOut makes all buckets of an idle key equally full. Otherwise the full ones would waste what they refill while
// others are not full. First all regions return their tokens. Then each gets its standing share, with its part of them.
func (t *division) evenOut(ops []ledger.Op) (_ []ledger.Op, done bool) {
	fixed := func(s *allocation) bool { return !s.assignable() || !s.canSleep || s.mustStayAwake }
	if !t.scale.dividesTokens || t.busy() || !t.held() || t.level < 0 || slices.ContainsFunc(t.allocations, fixed) {
		return ops, false
	}
	if !slices.ContainsFunc(t.allocations, func(s *allocation) bool { return !s.leased() || !s.lease().IsZero() }) {
		all := t.level
		for _, s := range t.allocations {
			ops = append(ops, t.release(s, all.Part(s.share.Burst, t.limit.Burst)))
		}
		return ops, true
	}
	const percent, worthIt = 100, 5
	least, most := quota.Tokens(percent), quota.Tokens(0)
	fill := func(has, burst quota.Tokens) {
		if burst > 0 {
			part := quota.Tokens(percent).Part(min(has, burst), burst)
			least, most = min(least, part), max(most, part)
		}
	}
	fill(t.level, t.pool.Burst)
	for _, s := range t.allocations {
		fill(s.exact, s.share.Burst)
	}
	if most-least < worthIt {
		return ops, false
	}
	for _, s := range t.allocations {
		if !s.lease().IsZero() {
			ops = append(ops, t.assign(s, part{}, false))
		}
	}
	return ops, true
}
