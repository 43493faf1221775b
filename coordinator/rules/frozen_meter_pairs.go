package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Frozen: in logs of cluster versions 13 and 14, the thresholds of a budget wait for its meter of final costs.

// MeterPair is a meter of final costs and a budget of the same rule.
type MeterPair struct {
	Rule          *Rule
	Meter, Budget *Limit
}

// MeterPairs pairs each final meter with the most similar budgets of its rule. Plans that share counters yield one
// pair each.
func (s *Set) MeterPairs() (all []MeterPair) {
	for _, r := range s.Rules() {
		for i := range r.Limits {
			meter := &r.Limits[i]
			if !meter.final {
				continue
			}
			for _, b := range r.budgetsOfMeter(meter) {
				all = append(all, MeterPair{Rule: r, Meter: meter, Budget: b})
			}
		}
	}
	return all
}

// similarity ranks how well a meter fits a budget.
type similarity int

const (
	otherPeriod similarity = iota
	samePeriodLength
	sameCalendar
	sameCalendarAndUnit
)

// utcMonths has the billing periods of a prepaid budget.
var utcMonths = &Limit{Algorithm: FixedWindow, Unit: UnitMonth, Multiplier: 1, TimeZone: utc}

// billingPeriods returns the limit whose windows are the budget's periods in the export.
func (l *Limit) billingPeriods() *Limit {
	if l.prepaid {
		return utcMonths
	}
	return l
}

func similarityOf(meter, budget *Limit) similarity {
	periods := budget.billingPeriods()
	hasCalendar := meter.calendar == periods.buildCalendar()
	switch {
	case hasCalendar && meter.sameUnit(budget):
		return sameCalendarAndUnit
	case hasCalendar:
		return sameCalendar
	case meter.Unit == periods.Unit && meter.Multiplier == periods.Multiplier:
		return samePeriodLength
	}
	return otherPeriod
}

// budgetsOfMeter skips budgets that have a better meter. So a daily meter beside a monthly pair has no budget.
func (r *Rule) budgetsOfMeter(meter *Limit) (budgets []*Limit) {
	limits := r.budgetLimits()
	best := otherPeriod
	for _, b := range limits {
		fit := similarityOf(meter, b)
		fitsBetter := func(other *Limit) bool { return other.final && similarityOf(other, b) > fit }
		if b.meter || fit < best || slices.ContainsFunc(limits, fitsBetter) {
			continue
		}
		if fit > best {
			best = fit
			budgets = nil
		}
		budgets = append(budgets, b)
	}
	return budgets
}

// IsAlike reports whether the two count the same unit in the same periods.
func (p MeterPair) IsAlike() bool { return similarityOf(p.Meter, p.Budget) == sameCalendarAndUnit }

// MeterKey returns the key of the meter of the customer whose budget has the key k.
func (p MeterPair) MeterKey(k quota.Key) quota.Key { return p.Rule.siblingKey(k, p.Budget, p.Meter) }

// BudgetKey is the inverse of MeterKey.
func (p MeterPair) BudgetKey(k quota.Key) quota.Key { return p.Rule.siblingKey(k, p.Meter, p.Budget) }

// siblingKey converts k, a key of the rule's budget from, to the same customer's key of its budget to.
func (r *Rule) siblingKey(k quota.Key, from, to *Limit) quota.Key {
	switch {
	case from.Counter == "" && to.Counter == "":
		return quota.Key(appendLimit([]byte(EntriesOf(k)), to.Name))
	case from.Counter != "" && to.Counter != "":
		return quota.Key(appendEscaped([]byte(EntriesOf(k)+counterMarker), to.Counter))
	}
	// Only one of the two keys has the entries with fixed values.
	id, _ := DecodeBudgetKey(k) // the key of a budget is valid
	entries := make([]Entry, len(id.Parts))
	for i, part := range id.Parts {
		entries[i] = Entry{part.Key, part.Value}
		if part.Digest != "" {
			entries[i].Value += "=" + part.Digest
		}
	}
	if from.Counter != "" {
		entries, _ = r.entriesFor(entries) // all rules of a counter have the same customer keys
	}
	limit := slices.IndexFunc(r.Limits, func(l Limit) bool { return l.Name == to.Name })
	return quota.Key(r.withDigests(entries).AppendBudgetKey(nil, r.Domain, entries, limit))
}
