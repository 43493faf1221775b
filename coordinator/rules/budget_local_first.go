package rules

import (
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/strictyaml"
)

// A local-first budget keeps its allowances, so it never sets Whole. Regions also admit what the customer has left as
// far as they know. That needs an algorithm whose usage does not fall between two reports.

// IsLocalFirstBudget reports whether the limit is a budget with `enforcement: local_first`. It is false for nil.
func (l *Limit) IsLocalFirstBudget() bool {
	return l != nil && l.Enforcement == EnforcementLocalFirst && !l.Whole
}

// chooseBudgetEnforcement is chooseEnforcement for a limit of a day or more. The document's key does not apply to it.
func (b *builder) chooseBudgetEnforcement(l *Limit, q strictyaml.Fields) {
	f := q.Get("enforcement")
	choice := b.enforcement(q)
	if obstacle := l.budgetObstacleTo(choice.Enforcement); obstacle != "" {
		f.Problem("`enforcement: %s` does not work %s", choice, obstacle)
		return
	}
	if l.prepaid || choice.Enforcement != EnforcementStrict {
		b.since(quota.FailoverVersion, f)
	}
	l.Enforcement = choice.Enforcement
	l.enforcementWritten = choice.written
}

// budgetObstacleTo is obstacleTo for a limit of a day or more.
func (l *Limit) budgetObstacleTo(e Enforcement) string {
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

// LocalFirstClasses yields the classes of all local-first budgets, including those that requests can bring. If a class
// has a single descriptor, only is a key with its entries, and otherwise empty.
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

// overrideSuffix ends the class and the keys of the budgets that requests bring, if they have the period of l.
func overrideSuffix(l *Limit) string {
	return overrideSpan + strconv.FormatInt(int64(l.Rate.Per/quota.Second), 10)
}
