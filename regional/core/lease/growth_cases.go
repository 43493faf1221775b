package lease

import (
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// One edit can make the standing shares of some keys of a limit grow, and not those of others. Say a tenant gets an
// override of 3,000 an hour. Its users had 100, so their shares grow, and lack the new tokens until they have refilled.
// Its bots had 3,000 under a nested rule, so theirs stay as they are. So a limit records its growth as ordered cases,
// like a switch statement: the first case that matches a key applies.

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

// growthFrom returns the growth of those keys of l that the previous configuration counted by the limit in from.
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

// condense drops the cases that are not needed, because each request is matched against those that remain. refilled is
// a cutoff: shares that grew at or before it are full, so their differences no longer matter. Cases of a single key go
// into history.Single, which is a map.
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

// addSingle adds a pattern to t.singles if it has no wildcard, and there is room. It reports whether the pattern is in
// t.singles now.
func (t *growthTrace) addSingle(keys string) bool {
	if !strings.Contains(keys, "*") && len(t.singles) < maxSingle {
		t.singles[keys] = true
	}
	return t.singles[keys]
}
