package bookcheck

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/check/bookkeeper"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// The limit of a key is the book-keeper's. This file tells it of edits, records and booked requests.

// editLimit follows an edit of the rules, which h.limit already has.
func (h *history) editLimit(set *rules.Set) {
	if h.limit == nil {
		h.granted.Edit(bookkeeper.Rule{})
		return
	}
	plans := map[bookkeeper.PlanID]int64{}
	for id, limit := range h.plansIn(set, h.key) {
		plans[bookkeeper.PlanID(id)] = int64(limit)
	}
	h.granted.Edit(bookkeeper.Rule{Limit: int64(h.limit.Burst), Plans: plans, IsChosen: h.limit.Chosen()})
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
		request := bookkeeper.Request{Plan: bookkeeper.PlanID(e.Plan), Limit: int64(e.Chosen), At: int64(e.Latest)}
		if h.granted.Choose(request, int64(c.now)) {
			h.recordLimit(step)
			c.Log.Happen(tolerance.CustomerEdit)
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
