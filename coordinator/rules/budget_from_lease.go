package rules

import (
	"github.com/quorate/quorate/coordinator/quota"
)

// BudgetAfter maps a lease key to the budget key that replaces it, and returns the override's limit, if any. The key is
// empty if the limit is not a budget, or if a reset has superseded k. All windows map to the same budget key.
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
