package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// LargerPlans says how much of a store's entry was used under plans with a higher limit than the entry's own, by that
// limit. Say a customer uses 3,000 under a plan of 50,000, and then 1 under a plan of 1,000. Their entry has 3,001 and
// the small plan, so their balance would pay 2,001. With {50,000: 3,000} it is reported as two entries, and the balance
// pays 1. Usage from before an upgrade needs no such record, because the books bill it under the larger plan anyway.
//
// Its amounts are positive, and it is never modified. budget_plans.lua mirrors it. It is for quorate's own use.
type LargerPlans map[quota.Tokens]quota.Tokens

// maxLargerPlans bounds LargerPlans. Beyond it, the smallest plan joins the next one, which favours the customer.
const maxLargerPlans = 3

// After returns the larger plans after an amount is added to the entry before, whose plan is then chosen.
func (p LargerPlans) After(before, added Entry, chosen quota.Tokens) LargerPlans {
	if added.Chosen == before.Chosen || before.Chosen == 0 && len(p) == 0 {
		return p
	}
	next := LargerPlans{}
	ownUsage := max(0, before.Net)
	for limit, usage := range p {
		next[limit] = usage
		ownUsage = max(0, ownUsage-usage)
	}
	next[before.Chosen] = add(next[before.Chosen], ownUsage)
	next[added.Chosen] = add(next[added.Chosen], added.Net)
	maps.DeleteFunc(next, func(limit, usage quota.Tokens) bool { return limit <= chosen || usage <= 0 })
	if len(next) > maxLargerPlans {
		limits := slices.Sorted(maps.Keys(next))
		next[limits[1]] = add(next[limits[1]], next[limits[0]])
		delete(next, limits[0])
	}
	return next
}

// AppendSplit appends an entry to a batch as one entry for each plan, the largest first. All have the same times, so
// the last one chooses the account's plan.
func (p LargerPlans) AppendSplit(batch []Entry, e Entry) []Entry {
	if len(p) == 0 || !e.isDated() {
		return append(batch, e)
	}
	for _, limit := range slices.Backward(slices.Sorted(maps.Keys(p))) {
		part := e
		part.Chosen = limit
		part.Net = min(p[limit], e.Net) // a refund may have named another plan than its charge
		if part.Net > 0 {
			batch = append(batch, part)
			e.Net -= part.Net
		}
	}
	return append(batch, e)
}

// trackPlans returns the larger plans of a line's entry after an amount is added. Each becomes an entry of the batch,
// so it takes slots like one, and a full line tracks no further ones.
func (es *entries) trackPlans(old entry, added Entry, chosen quota.Tokens) LargerPlans {
	if !added.isDated() || old.made == 0 {
		return old.larger
	}
	larger := old.larger.After(Entry{Net: old.net, Chosen: old.chosen}, added, chosen)
	growth := len(larger) - len(old.larger)
	if growth > 0 && es.slots >= MaxOpenKnown {
		return old.larger
	}
	es.slots += growth * slotsOf(added.Key)
	return larger
}
