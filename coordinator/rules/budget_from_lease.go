package rules

import (
	"github.com/quorate/quorate/coordinator/quota"
)

// BudgetAfter returns the key of the budget that takes over from a key of the leases, and the number that its requests have chosen, if
// any. The key is empty if the limit is no budget, or if a reset has renamed k. Which window k is of does not matter.
func (s *Set) BudgetAfter(k quota.Key) (key quota.Key, chosen quota.Tokens) {
	r, l := s.LimitOf(k)
	if l == nil || !l.IsBudget() {
		return "", 0
	}
	if l.Override {
		_, key = r.AsBudget(l, k)
		return key, l.Burst
	}
	var reset uint64
	if WindowOf(k) == l.resetWindow {
		reset = l.reset
	}
	if ResetOf(k) != reset {
		return "", 0
	}
	return quota.Key(appendLimit([]byte(EntriesOf(k)), l.Name)), 0
}
