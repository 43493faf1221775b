package enforce

import "slices"

// excuse takes back the denials of limits that are not used up: their tokens are elsewhere, and the request has not
// waited for them only because another limit denies it anyway. Clients then hear of that limit alone.
func excuse(t *task) {
	if !deniedAnyway(t) {
		return
	}
	for _, it := range t.enforced.items {
		if onlyLacksTokens(it) {
			it.state = excused
		}
	}
}

// deniedAnyway reports whether the request is denied even if all tokens come that are on their way.
func deniedAnyway(t *task) bool {
	quotas := t.quotasDeny()
	for _, c := range t.enforced.counts {
		switch {
		case !c.over():
		case c.quota:
			quotas = quotas && deniesAnyway(c)
		case deniesAnyway(c):
			return true
		}
	}
	return quotas
}

// deniesAnyway is deniedAnyway for one count.
func deniesAnyway(c *count) bool {
	return c.early != "" || slices.ContainsFunc(c.items, func(it item) bool { return it.over() && !onlyLacksTokens(&it) })
}

// onlyLacksTokens reports whether an item is over although the whole limit has the cost, which is on its way here.
func onlyLacksTokens(it *item) bool {
	p := it.prospect
	return it.over() && p.Coming && (p.Patience > 0 || p.FirstLease) && it.leftOfLimit() >= max(1, it.ask.Cost)
}
