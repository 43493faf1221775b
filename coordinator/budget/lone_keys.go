package budget

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A lone key has a rule to itself. While such a rule comes or goes, regions take the key for different classes, so the
// default of the other keys applies to it in some of them. That default is cut to what those keys have room for, which
// can be more than the lone key has. With an account it gets an exception instead.

// loneKeys returns the lone keys of a shard that have no account, while some region may have older rules.
func (b *Books) loneKeys(shard int) (keys []quota.Key) {
	if len(b.cfg.Older) == 0 {
		return nil
	}
	for _, set := range append([]*rules.Set{b.cfg.Rules}, b.cfg.Older...) {
		for _, c := range set.Budgets() {
			isNew := c.Only != "" && ShardOf(c.Only) == shard && !slices.Contains(keys, c.Only)
			if isNew && b.account(c.Only) == nil && b.limitOf(c.Only) != nil {
				keys = append(keys, c.Only)
			}
		}
	}
	return keys
}

// openLoneKeys is called when a default of a shard has grown, before its accounts are checked. So the bound of these
// keys does not depend on wishForLoneKeys.
func (newestVersion) openLoneKeys(b *Books, shard int) {
	for _, k := range b.loneKeys(shard) {
		b.open(k)
	}
}

// wishForLoneKeys names the lone keys in a booking that changes defaults, so that the books open and check them.
func wishForLoneKeys(b *Books, bk *Booking) {
	if len(bk.Wishes.Defaults) == 0 {
		return
	}
	wishes := &bk.Wishes.Exceptions
	for _, k := range b.loneKeys(bk.Shard) {
		at, named := slices.BinarySearchFunc(*wishes, k, func(a Allowance, k quota.Key) int {
			return cmp.Compare(a.Name, string(k))
		})
		if !named {
			*wishes = slices.Insert(*wishes, at, Allowance{string(k), None})
		}
	}
}
