package billing

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The output of `customers ls` has a row for a budget and one for its meter, and people edit only one of them. So a row
// that changes an anchor beats one that repeats the stored anchor. If both change, each applies to its own account.

// meterRows are the rows of an import that can set the anchor of one meter.
type meterRows struct {
	meter   Budget
	own     *importRow   // nil if the meter has no row
	budgets []*importRow // at least one, each with an anchor
}

// groupByMeter takes the meters out of the budgets' rows, because an amendment may change each account only once.
func groupByMeter(rows []importRow) (all []*meterRows) {
	byKey := map[quota.Key]*meterRows{}
	for i := range rows {
		r := &rows[i]
		meters := r.meters
		r.meters = nil
		if r.change.Anchor == nil {
			continue
		}
		for _, meter := range meters {
			if byKey[meter.Key] == nil {
				byKey[meter.Key] = &meterRows{meter: meter}
				all = append(all, byKey[meter.Key])
			}
			byKey[meter.Key].budgets = append(byKey[meter.Key].budgets, r)
		}
	}
	for i := range rows {
		if m := byKey[rows[i].change.Key]; m != nil {
			m.own = &rows[i]
		}
	}
	return all
}

// assign lets one row set the meter's anchor, and adds warnings to resp.
func (m *meterRows) assign(books *budget.Books, resp *quoratev1.ImportCustomersResponse) {
	record := books.Usage(m.meter.Key).Customer.Record
	stored := anchorOf(record)
	changed := m.firstBudget(func(r *importRow) bool {
		return r.anchor() != anchorOf(books.Usage(r.change.Key).Customer.Record)
	})
	leading := cmp.Or(changed, m.budgetWith(stored), m.budgets[0])
	if m.own == nil {
		leading.meters = append(leading.meters, m.meter)
		return
	}
	warn := func(format string, args ...any) {
		resp.Warnings = append(resp.Warnings, rowProblem(m.own.index, fmt.Sprintf(format, args...)))
	}
	switch {
	case m.own.change.Anchor == nil, changed != nil && m.own.anchor() == stored:
		m.own.takeAnchor(leading)
	case m.budgetWith(m.own.anchor()) != nil:
	case changed == nil && leading.anchor() == stored && m.own.anchor() == previousAnchor(record):
		// The same file is imported again. The row that lost the first time must not win now.
		m.own.takeAnchor(leading)
		warn("the meter keeps its budget's anchor %s, because this row has its previous one; "+
			"to go back, change the budget's row", anchorText(stored))
	default:
		warn("the meter has the anchor %s and its budget %s, so invoices that combine them can be wrong; "+
			"give both rows the same anchor", anchorText(m.own.anchor()), anchorText(leading.anchor()))
	}
}

func (m *meterRows) firstBudget(matches func(*importRow) bool) *importRow {
	if i := slices.IndexFunc(m.budgets, matches); i >= 0 {
		return m.budgets[i]
	}
	return nil
}

func (m *meterRows) budgetWith(anchor rules.Anchor) *importRow {
	return m.firstBudget(func(r *importRow) bool { return r.anchor() == anchor })
}

// anchor requires a row that sets one.
func (r *importRow) anchor() rules.Anchor { return anchorIn(r.change) }

func (r *importRow) takeAnchor(from *importRow) {
	r.change.Anchor = from.change.Anchor
	r.change.AnchorTime = from.change.AnchorTime
	r.change.OwnAnchor = from.change.OwnAnchor
	r.change.MovesLonger = from.change.MovesLonger
}

func anchorText(a rules.Anchor) string { return cmp.Or(a.String(), "`rule`") }

// anchorOf accepts a nil record.
func anchorOf(r *budget.Record) rules.Anchor {
	if r == nil {
		return rules.Anchor{}
	}
	return r.Anchored()
}

// previousAnchor returns the anchor that a record had before its current one, if any.
func previousAnchor(r *budget.Record) rules.Anchor {
	if r == nil {
		return rules.Anchor{}
	}
	for _, e := range slices.Backward(r.Edits) {
		if a := (rules.Anchor{Date: e.Anchor, Time: e.AnchorTime}); a != r.Anchored() {
			return a
		}
	}
	return rules.Anchor{}
}
