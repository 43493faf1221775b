package bookcheck

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// amend follows the custom limits of a committed amendment, which may be nil.
func (c *Checker) amend(m *budget.Amendment) {
	if m == nil {
		return
	}
	for _, change := range m.Changes {
		if c.Ignores(change.Key) || !change.Remove && change.Limit == nil {
			continue
		}
		h := c.historyOf(change.Key)
		h.advance(c.now)
		h.hadRecord = true
		h.mayBeBilled = true
		h.custom = change.Limit
		if change.Remove || *change.Limit == usage.None {
			h.custom = nil
		}
		h.recordLimit(c.nextStep())
	}
}
