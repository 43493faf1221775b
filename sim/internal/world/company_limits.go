package world

import (
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// noteCustomLimit tells the till what a committed change does to a customer's limit.
func (c *company) noteCustomLimit(b *buyer, change *budget.Change) {
	switch {
	case !c.reachesAccount(b, change.Key):
	case change.Remove, change.Limit != nil && *change.Limit == budget.None:
		b.RemoveCustomLimit()
	case change.Limit != nil:
		b.SetCustomLimit(int64(*change.Limit))
	}
}

// reachesAccount reports whether a key is a customer's present one, or a former one that the books must forward.
func (c *company) reachesAccount(b *buyer, key quota.Key) bool {
	for _, t := range slices.Backward(c.logged) {
		if key == t.account(b.name) || t.was != "" && key == (tariff{counter: t.was}).account(b.name) {
			return true
		}
		if t.stranded {
			break
		}
	}
	return false
}

// checkCaps checks the allowances of all strict accounts in the line of a batch that the last entry has booked. Once
// its region has the answer, the till holds it to their present limits.
func (c *company) checkCaps(name batchName) {
	check := c.w.budgets.check
	if c.tariff.localFirst || c.tariff.stranded || !check.MustCap() {
		return
	}
	for _, b := range c.buyers {
		if slices.Contains(c.audit.forwarded, b) { // that line may have come after this one, whose next batch then caps
			continue
		}
		for i, key := range c.tariff.accounts(b) {
			if budget.ShardOf(key) != name.shard || !slices.Contains(b.counts, key) {
				continue
			}
			if b.leaving && !hasAccount(c.w.truth.Books(), key) { // an erasure drops allowances instead of capping them
				continue
			}
			check.CheckCap(name.region, key, quota.Tokens(b.Left(strconv.Itoa(i))))
			if c.checks[name] == nil {
				c.checks[name] = checks{}
			}
			c.checks[name][key] = b.Now()
		}
	}
}

// shards returns the shards of the customers' budgets.
func (c *company) shards() (all budget.Set) {
	for _, b := range c.buyers {
		for _, key := range b.counts {
			all |= budget.Only(budget.ShardOf(key))
		}
	}
	return all
}
