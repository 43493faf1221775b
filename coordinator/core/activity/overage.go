package activity

import (
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Agents report what exceeds a budget as denied, even if a rule in shadow mode has served it as overage. Most keys name
// their rule, but that of a counter does not: Free may deny, while Pro serves, and a customer can change between them.
// So each report for a counter is classified when it arrives.

// isOverage reports whether a plan in shadow mode has served what a message reports as denied of a key. enforced are
// the requests that the message's agent has really denied. Without a known plan, they alone decide.
func (l *Log) isOverage(e *entry, enforced []quota.Denial) bool {
	_, limit := l.set.BudgetOf(e.key)
	plans := l.set.RulesSharing(limit)
	likely := plansWithLimit(plans, limit, e.budget.Plan)
	if !slices.ContainsFunc(likely, func(r *rules.Rule) bool { return r.Shadow }) {
		return false
	}
	customer := selectorOf(e.key)
	isForAll := len(customer.Terms) == 0 // the counter has a single account
	return !slices.ContainsFunc(enforced, func(d quota.Denial) bool {
		isItsRule := func(r *rules.Rule) bool { return !r.Shadow && (r.ID == d.Rule || d.Rule == "") }
		if d.Key == "" { // the agent had no room to say whom it has denied
			return slices.ContainsFunc(likely, isItsRule)
		}
		return slices.ContainsFunc(plans, isItsRule) && (isForAll || customer.Includes(d.Key))
	})
}

// plansWithLimit returns those plans of a counter that have an amount, or all of them if none has.
func plansWithLimit(plans []*rules.Rule, counter *rules.Limit, amount quota.Tokens) (some []*rules.Rule) {
	hasAmount := func(l rules.Limit) bool { return l.Counter == counter.Counter && l.Burst == amount }
	for _, r := range plans {
		if amount > 0 && slices.ContainsFunc(r.Limits, hasAmount) {
			some = append(some, r)
		}
	}
	if len(some) == 0 {
		return plans
	}
	return some
}

// selectorOf selects the descriptors of the customer whom a budget's key names.
func selectorOf(k quota.Key) budget.Selector {
	id, _ := rules.DecodeBudgetKey(k) // a key that matches a rule always decodes
	var entries []rules.Entry
	for _, p := range id.Parts {
		e := rules.Entry{Key: p.Key, Value: p.Value}
		if p.Digest != "" {
			e.Value = "=" + p.Digest
		}
		entries = append(entries, e)
	}
	return budget.Select(id.Domain, entries)
}

// hasShadowRule reports whether the key belongs to one rule, and that is in shadow mode.
func (e *entry) hasShadowRule() bool {
	return e.rule != nil && e.rule.Shadow && e.limit != nil && e.limit.Counter == ""
}

// denied returns what was denied in the minute up to a second, and the part of it that shadow mode has admitted anyway.
func (e *entry) denied(to int64) (all, shadow float64) {
	_, all = e.sum(60, to)
	if e.hasShadowRule() {
		return all, all
	}
	for _, p := range e.places {
		shadow += p.counts.shadowDenied(60, to)
	}
	return all, shadow
}

// shadowWeight is so small that a key with real denials ranks above those that shadow mode serves.
const shadowWeight = 1e-9

// weightedDenials is the amount by which keys are ranked as denied.
func (e *entry) weightedDenials(to int64) float64 {
	all, shadow := e.denied(to)
	return all - shadow + shadow*shadowWeight
}
