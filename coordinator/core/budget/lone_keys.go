package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A lone key is the only key that its rule matches, as with a rule for customer=ann. While such a rule is being added
// or removed, some regions count the key under the general rule, and use that rule's default allowance.
//
// That can be too much: ann's limit may be 100, while the general limit of 9,000 gives each region a default of 1,000.
// The books check only keys with accounts, so this file opens an account for each lone key, which then gets a smaller
// per-key allowance.

// loneKeys returns the lone keys of a shard that have no account, while some region may have older rules.
func (b *Books) loneKeys(shard int) (keys []quota.Key) {
	if len(b.cfg.Older) == 0 {
		return nil
	}
	for _, set := range append([]*rules.Set{b.cfg.Rules}, b.cfg.Older...) {
		for _, c := range set.Budgets() {
			isNew := c.Only != "" && usage.ShardOf(c.Only) == shard && !slices.Contains(keys, c.Only)
			if isNew && b.account(c.Only) == nil && b.limitOf(c.Only) != nil {
				keys = append(keys, c.Only)
			}
		}
	}
	return keys
}

// openLoneKeys is called when a default of a shard has grown, before its accounts are checked. So the limit holds even
// if the planner has not called proposeLoneKeys.
func (newestVersion) openLoneKeys(b *Books, shard int) {
	for _, k := range b.loneKeys(shard) {
		b.open(k)
	}
}

// proposeLoneKeys adds the lone keys to a booking that changes defaults, so that the books open and check them.
func proposeLoneKeys(b *Books, bk *Booking) {
	if len(bk.Wishes.Defaults) == 0 {
		return
	}
	proposals := &bk.Wishes.Exceptions
	for _, k := range b.loneKeys(bk.Shard) {
		at, named := slices.BinarySearchFunc(*proposals, k, func(a usage.Allowance, k quota.Key) int {
			return cmp.Compare(a.Name, string(k))
		})
		if !named {
			*proposals = slices.Insert(*proposals, at, usage.Allowance{Name: string(k), Tokens: usage.None})
		}
	}
}
