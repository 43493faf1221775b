package enforce

// appendLimits appends what Decision.Limits has.
func (t *task) appendLimits(all []Status) []Status {
	for i := range t.counts {
		c := &t.counts[i]
		if len(c.items) < 2 || c.rule.Shadow {
			continue
		}
		for j := range c.items {
			if s, known := limitStatus(&c.items[j]); known {
				s.Rule = c.rule
				all = append(all, s)
			}
		}
	}
	return all
}

// limitStatus returns the status of one limit. Of a budget that was not asked not even the size is known, because
// the customer may have their own.
func limitStatus(it *item) (s Status, known bool) {
	if it.basis != unasked {
		return it.status(), true
	}
	if it.budget {
		return Status{}, false
	}
	return Status{Limit: it.limit, Partial: true, Reason: NotAsked}, true
}
