package billing

import (
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// This file warns if an export asks for a date or a month whose periods may no longer be retained.

// ErrNotKept is returned when no budget in the domain still retains the requested periods.
var ErrNotKept = errors.New("the period is no longer retained")

// keptDays is budget.KeepUninvoiced, for messages.
const keptDays = int(budget.KeepUninvoiced / (24 * 3600 * quota.Second))

// warnOfDropped takes the oldest period of an account that may have dropped earlier ones. One without a closing balance
// is from a cluster version that kept only the last few.
func (p *periodFilter) warnOfDropped(l *rules.Limit, oldest budget.Period) {
	completeSince := oldest.Start
	if oldest.HasBalance {
		completeSince = min(completeSince, p.asOf-budget.KeepUninvoiced)
	}
	if p.reachesBefore(l, completeSince) {
		p.warn("some customers' periods for %s are no longer retained", p.text)
	}
}

// checkRetention warns about budgets that no longer retain the requested periods. It goes by the rules, because the
// accounts of former customers are gone. It returns ErrNotKept if none of the budgets can have such a period.
func (p *periodFilter) checkRetention(all []rules.Budget) error {
	if p.kind == currentPeriod || p.asOf == 0 {
		return nil
	}
	var windowed, expired int
	for _, b := range all {
		switch l := b.Limit; {
		case l.InFixedWindows():
			windowed++
			if p.kind >= periodOfDate && p.checkWindows(b) {
				expired++
			}
		case !l.Prepaid():
			p.warn("the budget %s has no closed periods: they need `algorithm: fixed_window`", className(l.Class()))
		}
	}
	if expired > 0 && expired == windowed {
		return fmt.Errorf("%w: %s. Older periods are only in earlier exports and backups", ErrNotKept,
			strings.Join(p.warnings, "; "))
	}
	return nil
}

// checkWindows is checkRetention for one budget in fixed windows. It reports whether no account can have a requested
// period.
func (p *periodFilter) checkWindows(b rules.Budget) (isExpired bool) {
	l := b.Limit
	forAll := p.asOf + 1
	for range 1 + budget.KeptPeriods {
		forAll = p.windowBefore(l, forAll).Start
	}
	forBilled := min(forAll, p.windowBefore(l, p.asOf-budget.KeepUninvoiced+1).Start)
	switch {
	case p.reachesBefore(l, forBilled):
		p.warn("the budget %s keeps closed periods since %s, so some or all of %s is missing",
			className(l.Class()), formatUTC(forBilled), p.text)
	case p.reachesBefore(l, forAll) && !b.IsBilled():
		p.warn("the budget %s keeps %d closed periods of customers without a record, since %s, so some or all of %s "+
			"is missing; to keep them for %d days, give it a `counter`",
			className(l.Class()), budget.KeptPeriods, formatUTC(forAll), p.text, keptDays)
	}
	if l.TakesAnchor() {
		forBilled = p.windowBefore(l, forBilled).Start
	}
	return p.latestStart(l) < forBilled && p.reachesBefore(l, forBilled)
}

func className(class string) string { return Escaped(strings.TrimSuffix(class, "#")) }

// latestStart returns the latest possible start of a window that the requested date or month selects.
func (p *periodFilter) latestStart(l *rules.Limit) quota.Micros {
	_, from := p.matcher(l)
	if p.kind == periodsOfMonth {
		return from + quota.MicrosOf(p.date.AddDate(0, 1, 0).Sub(p.date)) - 1
	}
	return from
}
