package budget

import "github.com/quorate/quorate/coordinator/quota"

// Other regions can spend what a silent region holds of a local-first budget. Its table changes only with its next
// batch, and none comes while its store is down. So its agents read a table that is cut to what is left.

// isOverdrawn reports whether a region's allowance for a local-first budget is more than the customer has left.
func (b *Books) isOverdrawn(r *region, k quota.Key, a *account) bool {
	if a == nil || !a.limit.IsLocalFirstBudget() {
		return false
	}
	allowance := r.lines[ShardOf(k)].allowance(k, []string{a.limit.Class()}, present)
	return allowance > max(0, a.leftAt(&b.moment))
}

// cutOverdrawn lowers the allowances of the overdrawn ones among some keys, in a copy of a line's table.
func (b *Books) cutOverdrawn(r *region, t *Table, among keys) {
	exceptions := map[string]quota.Tokens{}
	for k := range among {
		if a := b.account(k); b.isOverdrawn(r, k, a) {
			exceptions[string(k)] = max(0, a.leftAt(&b.moment))
		}
	}
	if len(exceptions) == 0 {
		return
	}
	for _, e := range t.Exceptions {
		if left, isCut := exceptions[e.Name]; !isCut || e.Tokens < left {
			exceptions[e.Name] = e.Tokens
		}
	}
	t.Exceptions = listOf(exceptions)
}
