package billing

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// This file tells a billing system when a new date or a renewal has not done what it probably meant.

// maxNamedDenials bounds the budgets that a renewal names. A customer can have one for each of thousands of keys.
const maxNamedDenials = 10

// dateWarnings returns the warnings for the changes of a call, once they are committed. before has the earlier state of
// their budgets.
func dateWarnings(v View, changes []budget.Change, before []budget.Usage) (warnings []string) {
	var movedEnd quota.Micros
	for _, c := range changes {
		i := slices.IndexFunc(before, func(u budget.Usage) bool { return u.Key == c.Key })
		if i < 0 || c.Anchor == nil || c.Renewal != "" {
			continue
		}
		was, now := before[i].Window, v.Ledger.Books().Usage(c.Key)
		if anchorOf(now.Customer.Record) != anchorIn(c) && now.Counted.Months() > 1 {
			warnings = append(warnings, fmt.Sprintf("%s is in use, so its period still ends at %s. "+
				"To move that too, name it with `budget` (--budget)", nameOfAccount(c.Key), timeText(now.Window.End)))
		}
		if now.Window.Start == was.Start && now.Window.End != was.End {
			movedEnd = cmp.Or(movedEnd, now.Window.End)
		}
	}
	if movedEnd != 0 && slices.ContainsFunc(changes, func(c budget.Change) bool { return c.Plan != 0 }) {
		warnings = append(warnings, fmt.Sprintf("the running period keeps its usage, which counts against this plan, "+
			"and now ends at %s. For a purchase, close that period and begin a new one under the plan: "+
			"use quoratectl customers renew (/v1/customers/renew) with the same keys", timeText(movedEnd)))
	}
	return warnings
}

// denialWarnings names the customer's budgets that have nothing left after a renewal.
func (sp *spread) denialWarnings(v View) (warnings []string) {
	accounts, _ := accountsOf(v, sp.found, sp.siblings)
	accounts = slices.DeleteFunc(accounts, func(u budget.Usage) bool { return !denies(u) })
	for _, u := range accounts[:min(len(accounts), maxNamedDenials)] {
		warnings = append(warnings, nameOfAccount(u.Key)+" still denies requests, "+whyItDenies(u))
	}
	if more := len(accounts) - maxNamedDenials; more > 0 {
		warnings = append(warnings,
			fmt.Sprintf("%d more budgets still deny requests; quoratectl usage --below lists them", more))
	}
	return warnings
}

// denies reports whether an account lacks room for a request of one hit.
func denies(u budget.Usage) bool {
	if u.Counted == nil || u.Counted.IsMeter() || u.ServesOverage {
		return false
	}
	_, left := effectiveLimit(u)
	return left < u.Counted.Cost(quota.Token)
}

func whyItDenies(u budget.Usage) string {
	limit, _ := effectiveLimit(u)
	switch {
	case limit == 0:
		return "because it has no limit above 0 and no balance"
	case u.Used == 0:
		return "because running calls hold all of it"
	case u.Window.End == 0:
		return "because it is used up. To clear its usage, run quoratectl limits reset"
	}
	return fmt.Sprintf("because it is used up until %s. To start it again, renew it by its keys and `budget` (--budget)",
		timeText(u.Window.End))
}

// nameOfAccount returns a text like "the budget weekly of org=acme".
func nameOfAccount(k quota.Key) string {
	id := decodeKey(k)
	if id.budget == "" {
		return "the budget of " + id.descriptor()
	}
	return fmt.Sprintf("the budget %s of %s", Escaped(id.budget), id.descriptor())
}

func timeText(unix quota.Micros) string {
	return time.UnixMicro(int64(unix)).UTC().Format(time.RFC3339)
}
