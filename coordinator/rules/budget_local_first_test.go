package rules

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const localMonthly = "unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, enforcement: local_first}"

func TestWhichBudgetsAreLocalFirst(t *testing.T) {
	const before, since = quota.EnforcementVersion, quota.FailoverVersion
	for reason, c := range map[string]struct {
		head, limit    string
		want, override bool // override is the expected result for a monthly override
		needs          quota.ClusterVersion
	}{
		"a fixed window":        {"", localMonthly, true, true, since},
		"prepaid":               {"", "quota: {prepaid: true, enforcement: local_first}", true, false, since},
		"prepaid and strict":    {"", "quota: {prepaid: true, enforcement: strict}", false, false, since},
		"a strict window":       {"", strings.Replace(localMonthly, "local_first", "strict", 1), false, false, before},
		"the key beside domain": {"enforcement: local_first", monthly, false, false, before},
		"a local-first rate":    {"", tenPerMinute + ", quota: {enforcement: local_first}", false, false, before},
		"another period":        {"", strings.Replace(localMonthly, "month", "day", 1), true, false, since},
	} {
		set := parseSingleRule(t, c.head, c.limit)
		o, _ := NewOverride(5, UnitMonth)
		rule, override, k := set.Overridden("a", []Entry{{"ip", "1"}}, o)
		override, k = rule.AsBudget(override, k)
		_, resolved := set.BudgetOf(k)
		classes := maps.Collect(set.LocalFirstClasses)
		for l, want := range map[*Limit]bool{&rule.Limits[0]: c.want, override: c.override, resolved: c.override} {
			if _, listed := classes[l.Class()]; l.IsLocalFirstBudget() != want || listed != want {
				t.Errorf("%s: %q is %s, listed %v; want local-first %v", reason, l.Class(), l.Enforcement, listed, want)
			}
		}
		if set.Needs() != c.needs {
			t.Errorf("%s: it needs version %d, want %d", reason, set.Needs(), c.needs)
		}
	}
}

func TestARateThatARequestBringsIgnoresTheEnforcementOfABudget(t *testing.T) {
	o, _ := NewOverride(5, UnitHour)
	_, l, _ := parseSingleRule(t, "", localMonthly).Overridden("a", []Entry{{"ip", "1"}}, o)
	if l.Enforcement != EnforcementStrict {
		t.Errorf("have %s, want strict", l.Enforcement)
	}
}

func TestAnotherEnforcementKeepsTheCountOfABudget(t *testing.T) {
	strict := parseSingleRule(t, "", monthly)
	local := parseSingleRule(t, "", localMonthly)
	for _, changes := range [][]Change{Diff(strict, local), Diff(local, strict)} {
		if have := fmt.Sprint(changes); !strings.Contains(have, "local_first") || !strings.Contains(have, usageKept) {
			t.Errorf("have %s, want the enforcement and %q", have, usageKept)
		}
	}
}
