package lease

import (
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Say a tenant gets an override of 3,000 an hour. Its users had 100, so their standing shares grow. Its bots had 3,000
// under a nested rule, so theirs do not. Ordered cases give each key exactly its own growth.

// traceCases works out the growth of all limits. It reports false if the rules are too complex to compare.
func (t *growthTrace) traceCases() bool {
	a := t.adoption
	predecessors, ok := a.Set.PredecessorsIn(a.prev.set)
	if !ok {
		return false
	}
	for _, r := range a.Set.Rules() {
		for i := range r.Limits {
			l := &r.Limits[i]
			var cases rules.KeyCases[growth]
			for _, from := range predecessors[l] {
				cases = append(cases, a.growthFrom(from, l)...)
			}
			t.limits[l] = t.condense(cases, a.since-a.refilling(l))
		}
	}
	return true
}

// growthFrom returns the growth of the keys that l has from one limit of the previous configuration.
func (a *Adoption) growthFrom(from rules.KeyCase[rules.Predecessor], l *rules.Limit) rules.KeyCases[growth] {
	old := from.Value
	if old.Limit == nil {
		return rules.KeyCases[growth]{{Keys: from.Keys, Value: a.grewFromNothing()}}
	}
	share := l.StandingShare(a.Region, a.Shares)
	was := old.Limit.StandingShare(a.Region, a.prev.shares)
	cases := a.history.ofLimit(old.Rule, old.Limit).within(from.Keys)
	for i := range cases {
		cases[i].Value = a.grew(share, was, cases[i].Value)
	}
	return cases
}

// within returns the growth of some keys of the limit.
func (lg limitGrowth) within(keys rules.KeySet) rules.KeyCases[growth] {
	if len(lg.Cases) > 0 {
		return lg.Cases.Within(keys)
	}
	return lg.groupsAsCases(keys)
}

// condense leaves out the cases that are not needed. Shares that grew by the time refilled are all full, and single
// keys go into history.Single.
func (t *growthTrace) condense(cases rules.KeyCases[growth], refilled quota.Micros) limitGrowth {
	lg := limitGrowth{Rest: cases.Default()}
	var kept rules.KeyCases[growth]
	for _, c := range cases.Exceptions() {
		if max(c.Value.At, lg.Rest.At) <= max(refilled, 0) {
			c.Value = lg.Rest
		}
		if !t.addSingle(string(c.Keys)) {
			kept = append(kept, c)
		}
	}
	kept = append(kept, rules.KeyCase[growth]{Value: lg.Rest}).Simplified()
	if len(kept) > 1 {
		lg.Cases = kept
	}
	return lg
}

// addSingle reports whether a pattern is one key, and t.singles has room for it.
func (t *growthTrace) addSingle(keys string) bool {
	if !strings.Contains(keys, "*") && len(t.singles) < maxSingle {
		t.singles[keys] = true
	}
	return t.singles[keys]
}
