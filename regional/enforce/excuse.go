package enforce

// excuse takes back the denials of limits that are not used up: their tokens are elsewhere, and the request has not
// waited for them only because another limit denies it anyway. Clients then hear of that limit alone.
func (p *plan) excuse() {
	if !p.deniedAnyway() {
		return
	}
	for i := range p.counts {
		c := &p.counts[i]
		if !c.over || c.rule.Shadow {
			continue
		}
		c.over = p.deniesAnyway(c)
		for j := c.first; j < c.first+c.n; j++ {
			if it := &p.items[j]; it.onlyLacksTokens() {
				it.over = false
			}
		}
	}
}

// deniedAnyway reports whether the request is denied even if all tokens come that are on their way.
func (p *plan) deniedAnyway() bool {
	quotas := p.quotasDeny()
	for i := range p.counts {
		switch c := &p.counts[i]; {
		case c.rule.Shadow || !c.over:
		case c.quota:
			quotas = quotas && p.deniesAnyway(c)
		case p.deniesAnyway(c):
			return true
		}
	}
	return quotas
}

// deniesAnyway is deniedAnyway for one count that is over.
func (p *plan) deniesAnyway(c *count) bool {
	excusable := false
	for j := c.first; j < c.first+c.n; j++ {
		it := &p.items[j]
		if it.over && !it.onlyLacksTokens() {
			return true
		}
		excusable = excusable || it.over
	}
	return c.early != "" || !excusable
}

// onlyLacksTokens reports whether the item is over although the whole limit has the cost, which is on its way here.
func (it *item) onlyLacksTokens() bool {
	return it.over && it.coming && (it.patience > 0 || it.firstLease) && it.leftOfLimit() >= max(1, it.ask.Cost)
}

// excused reports whether excuse has taken back the item's denial.
func (it *item) excused() bool { return it.coming && !it.over && !it.advanced }
