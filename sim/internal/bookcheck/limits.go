package bookcheck

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/sim/check/bookkeeper"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// The limit of a key is the book-keeper's. This file tells it of edits, records and booked requests.

// editLimit follows an edit of the rules. plans is the result of Config.Plans.
func (h *history) editLimit(plans []quota.Tokens) {
	var rule *bookkeeper.Rule
	if l := h.limit; l != nil {
		rule = &bookkeeper.Rule{Limit: int64(l.Burst), HasCounter: l.Counter != "", IsOverride: l.Override}
	}
	offer := make([]int64, len(plans))
	for i, limit := range plans {
		offer[i] = int64(limit)
	}
	h.granted.Edit(rule, offer)
}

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
		h.granted.Custom = nil
		if !change.Remove && *change.Limit != usage.None {
			h.granted.Custom = new(int64(*change.Limit))
		}
		h.recordLimit(c.nextStep())
	}
}

// choosePlans processes a batch in list order, with refunds and charges interleaved, as the books do.
func (c *Checker) choosePlans(step int, entries []usage.Entry) {
	for _, e := range entries {
		if c.Ignores(e.Key) {
			continue
		}
		h := c.historyOf(e.Key)
		request := bookkeeper.Request{Limit: int64(e.Chosen), At: int64(e.Latest), IsUndated: e.Made == 0}
		if h.granted.Choose(request, int64(c.now)) {
			h.recordLimit(step)
			c.Log.Happen(tolerance.CustomerEdit) // also if a late entry has named the same plan, and not changed it
		}
	}
}

// Deleted records that the books deleted an idle account, along with its plan.
func (c *Checker) Deleted(k quota.Key) {
	if h := c.keys[k]; h != nil && h.granted.HasPlan() {
		c.Log.Apply(tolerance.IdlePlan, k)
		h.granted.Delete()
	}
}

func (h *history) leastLimit() quota.Tokens { return quota.Tokens(h.granted.Least()) }

func (h *history) mostLimit() quota.Tokens { return quota.Tokens(h.granted.Most()) }
