package enforce

import (
	"github.com/quorate/quorate/coordinator/quota"
)

// reach is what the coordinator has said of a key while some region does not answer: see quota.Elsewhere.
type reach struct {
	reachable, unreachable quota.Tokens
	isFresh                bool // it is younger than elsewhereAge
}

// lacksUnreachableTokens reports whether an item is denied, and would pass with the tokens of unreachable regions.
func (it *item) lacksUnreachableTokens() bool {
	if it.reach.unreachable == 0 || !it.over() {
		return false
	}
	if !it.reach.isFresh && !it.usedUp() {
		return false // the regions in reach may have refilled
	}
	need := max(it.ask.Cost-it.limit.MaxDebt, quota.Token)
	have := it.v.Level + it.reach.reachable
	return have < need && need <= have+it.reach.unreachable
}
