package billing

import (
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

// A budget and a meter in the same rule are two accounts, whose periods must agree if an invoice combines them. So the
// meter follows its budget: it gets the same anchor, renewal and removal in the same log entry, and a request need not
// say which of the two it means.

// termsOf returns the limit that applies to b.
func termsOf(set *rules.Set, b Budget) *rules.Limit {
	if b.Limit != nil {
		return b.Limit
	}
	_, l := set.BudgetOf(b.Key)
	return l
}

// splitFinalMeters separates the meters of final costs from a customer's other budgets.
func splitFinalMeters(set *rules.Set, all []Budget) (budgets, meters []Budget) {
	for _, b := range all {
		if l := termsOf(set, b); l != nil && l.CountsFinal() {
			meters = append(meters, b)
		} else {
			budgets = append(budgets, b)
		}
	}
	return budgets, meters
}

// metersFollowing filters meters down to those that share a rule and a calendar with the budget limit terms.
func metersFollowing(set *rules.Set, terms *rules.Limit, meters []Budget) []Budget {
	return slices.DeleteFunc(meters, func(b Budget) bool {
		meter := termsOf(set, b)
		if terms.CountsFinal() || !terms.InFixedWindows() || terms.Calendar() != meter.Calendar() {
			return true
		}
		hasBoth := func(r *rules.Rule) bool { return hasClassOf(r, terms) && hasClassOf(r, meter) }
		if b.Limit != nil { // the request identifies the rule
			return !hasBoth(b.Rule)
		}
		return !slices.ContainsFunc(set.Rules(), hasBoth)
	})
}

func hasClassOf(r *rules.Rule, l *rules.Limit) bool {
	for i := range r.Limits {
		if r.Limits[i].Class() == l.Class() {
			return true
		}
	}
	return false
}

// meterChanges mirrors a budget's change onto its meters. It omits changes that were already applied, because the books
// would reject the whole amendment as a duplicate.
func meterChanges(books *budget.Books, meters []Budget, c budget.Change) (all []budget.Change) {
	for _, meter := range meters {
		mirrored := budget.Change{
			Key: meter.Key, Anchor: c.Anchor, AnchorTime: c.AnchorTime, Renewal: c.Renewal, Remove: c.Remove,
			OwnAnchor: c.OwnAnchor,
		}
		if isNeeded(books, mirrored) {
			all = append(all, mirrored)
		}
	}
	return all
}

func isNeeded(books *budget.Books, c budget.Change) bool {
	current := books.Usage(c.Key).Customer
	switch {
	case c.Remove:
		return current.Record != nil && current.Balance == 0 // it can have a balance from before it became a meter
	case c.Renewal != "":
		return !errors.Is(books.Check([]budget.Change{c}), budget.ErrRepeated)
	case current.Record == nil:
		return c.Anchor != nil && *c.Anchor != 0
	}
	return alters(c, current.Record)
}
