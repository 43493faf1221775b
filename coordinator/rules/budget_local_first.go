package rules

import (
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// A local-first budget still uses allowances, so it never sets Whole. In addition, each region admits requests up to
// its estimate of the customer's remaining quota. This requires an algorithm whose usage never decreases between
// reports.

// IsLocalFirstBudget reports whether the limit is a budget with `enforcement: local_first`. It is false for nil.
func (l *Limit) IsLocalFirstBudget() bool {
	return l != nil && l.Enforcement == EnforcementLocalFirst && !l.Whole
}

// chooseBudgetEnforcement is chooseEnforcement for periods of a day or more, which ignore the document's default.
func (b *builder) chooseBudgetEnforcement(l *Limit, q strictyaml.Fields) {
	f := q.Get("enforcement")
	choice := b.enforcement(q)
	if conflict := l.budgetEnforcementConflict(choice.Enforcement); conflict != "" {
		f.Problem("`enforcement: %s` does not work %s", choice, conflict)
		return
	}
	if l.prepaid || choice.Enforcement != EnforcementStrict {
		b.since(quota.FailoverVersion, f)
	}
	l.Enforcement = choice.Enforcement
	l.enforcementWritten = choice.written
}

// budgetEnforcementConflict is EnforcementConflict for periods of a day or more.
func (l *Limit) budgetEnforcementConflict(e Enforcement) string {
	switch {
	case e == EnforcementStrict:
		return ""
	case e == EnforcementPerRegion:
		return "with a budget, which is shared by all regions; use strict or local_first, or an hourly limit"
	case !l.prepaid && !l.InFixedWindows():
		return "with a budget that has `algorithm: " + l.Algorithm.String() + "`: a region cannot tell exactly what " +
			"remains; use `algorithm: fixed_window`, or `enforcement: strict`"
	case l.OnDisconnect == OnDisconnectHold:
		return "with `on_disconnect: hold`; remove it, because a partitioned region already keeps serving the " +
			"customer's remaining quota"
	}
	return ""
}

// LocalFirstClasses yields the classes of all local-first budgets, including possible overrides. If a class has a
// single descriptor, only is a key with its entries; otherwise it is empty.
func (s *Set) LocalFirstClasses(yield func(class string, only quota.Key) bool) {
	for _, c := range s.Budgets() {
		if !c.Limit.IsLocalFirstBudget() {
			continue
		}
		if !yield(c.Limit.class, c.Only) {
			return
		}
		plans := []*Rule{c.Rule}
		only := c.Only
		if c.Limit.Counter != "" { // its key lacks the entries that choose the plan
			plans = s.budgets.plans[c.Limit.class]
			only = ""
		}
		for _, r := range plans {
			if !r.NoOverride && !c.Limit.prepaid && !yield(r.ID+overrideSuffix(c.Limit), only) {
				return
			}
		}
	}
}

// overrideSuffix returns the class and key suffix of override budgets with the same period as l.
func overrideSuffix(l *Limit) string {
	return overrideMarker + strconv.FormatInt(int64(l.Rate.Per/quota.Second), 10)
}
