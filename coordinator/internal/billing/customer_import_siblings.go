package billing

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// One row imports a whole customer. It has to name a budget for its limit, balance or usage. So even then, the row
// gives a customer what they lack: a plan for each counter that has none, and the date of their first budget.

// confineAnchors decides for each row whether its anchor is the customer's.
func confineAnchors(v View, rows []importRow) {
	pending := make(map[quota.Key]rules.Anchor, len(rows))
	for i := range rows {
		if c := rows[i].change; c.Anchor != nil {
			pending[c.Key] = anchorIn(c)
		}
	}
	for i := range rows {
		r := &rows[i]
		r.confineAnchor(v, pending)
		if r.change.OwnAnchor && r.isFirst && !v.Ledger.Books().CustomerHasDate(r.change.Key) {
			r.change.OwnAnchor = r.anchor() == anchorOf(v.Ledger.Books().Usage(r.change.Key).Customer.Record)
			r.change.MovesLonger = !r.change.OwnAnchor && r.movesYear(v)
		}
	}
}

// assignSiblings gives each row the changes that it makes to the customer's other budgets. An amendment may change an
// account only once, so a budget with a row of its own takes only a plan, and inherits the date.
func assignSiblings(books *budget.Books, rows []importRow, resp *quoratev1.ImportCustomersResponse) {
	byKey := make(map[quota.Key]*budget.Change, len(rows))
	for i := range rows {
		byKey[rows[i].change.Key] = &rows[i].change
	}
	for i := range rows {
		r := &rows[i]
		for _, c := range r.siblingChanges() {
			u := books.Usage(c.Key)
			if r.isNamed && (!r.needsName || u.HasPlan()) {
				continue
			}
			if other := byKey[c.Key]; other != nil {
				takePlan(other, c)
				continue
			}
			for _, text := range reconcilePlan(&c, u) {
				resp.Warnings = append(resp.Warnings, rowProblem(r.index, text))
			}
			if c.NamesPlan() || changesAnchor(c, u.Customer.Record) {
				r.siblingUpdates = append(r.siblingUpdates, c)
				byKey[c.Key] = &c
			}
		}
	}
}

// takePlan gives a change the plan of another, unless it has one.
func takePlan(c *budget.Change, from budget.Change) {
	if !c.NamesPlan() {
		c.Chosen = from.Chosen
		c.Plan = from.Plan
	}
}
