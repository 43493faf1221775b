package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// parseSingleRule parses a document with one rule. head holds additional top-level fields.
func parseSingleRule(t *testing.T, head, limit string) *Set {
	t.Helper()
	text := "domain: a\n" + head + "\ndescriptors:\n- {key: ip, rate_limit: {" + limit + "}}\n"
	set, err := Parse([]quota.Source{{Name: "a.yaml", Text: text}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

const (
	tenPerMinute = "unit: minute, requests_per_unit: 10"
	window       = tenPerMinute + ", quota: {algorithm: fixed_window}"
	monthly      = "unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window}"
)

func TestWhichEnforcementALimitAndItsOverridesHave(t *testing.T) {
	const localFirst, perRegion = "enforcement: local_first", "enforcement: per_region"
	const ownLocalFirst = tenPerMinute + ", quota: {enforcement: local_first}"
	const ownStrict = tenPerMinute + ", quota: {enforcement: strict}"
	for reason, c := range map[string]struct {
		head, limit    string
		want, override Enforcement
	}{
		"strict by default":        {"", tenPerMinute, EnforcementStrict, EnforcementStrict},
		"its own":                  {"", ownLocalFirst, EnforcementLocalFirst, EnforcementLocalFirst},
		"that of the document":     {perRegion, tenPerMinute, EnforcementPerRegion, EnforcementPerRegion},
		"its own wins":             {localFirst, ownStrict, EnforcementStrict, EnforcementStrict},
		"a window stays strict":    {localFirst, window, EnforcementStrict, EnforcementStrict},
		"a window for each region": {perRegion, window, EnforcementPerRegion, EnforcementPerRegion},
		"a budget stays strict":    {localFirst, monthly, EnforcementStrict, EnforcementLocalFirst},
	} {
		set := parseSingleRule(t, c.head, c.limit)
		if l := set.Rules()[0].Limits[0]; l.Enforcement != c.want || l.Whole != (c.want != EnforcementStrict) {
			t.Errorf("%s: have %s, want %s", reason, l.Enforcement, c.want)
		}
		for unit, want := range map[Unit]Enforcement{UnitHour: c.override, UnitDay: EnforcementStrict} {
			o, _ := NewOverride(5, unit)
			_, l, k := set.Overridden("a", []Entry{{"ip", "1"}}, o)
			if _, found := set.LimitOf(k); l.Enforcement != want || found.Enforcement != want {
				t.Errorf("%s: an override by the %s is %s, want %s", reason, unit, l.Enforcement, want)
			}
		}
		if named := strings.Contains(c.head+c.limit, "enforcement"); named != (set.Needs() == quota.EnforcementVersion) {
			t.Errorf("%s: it needs version %d", reason, set.Needs())
		}
	}
}

func TestAnOverrideHasAnotherKeyWithEachEnforcement(t *testing.T) {
	o, _ := NewOverride(5, UnitMinute)
	sets := map[quota.Key]*Set{}
	for _, enforcement := range enforcementNames {
		set, err := Parse([]quota.Source{{Text: "{domain: a, enforcement: " + enforcement + ", descriptors: [{key: ip}]}"}})
		if err != nil {
			t.Fatal(err)
		}
		_, _, k := set.Overridden("a", []Entry{{"ip", "1"}}, o)
		sets[k] = set
	}
	if len(sets) != len(enforcementNames) || sets["a|ip=1##override+60+5"] == nil {
		t.Fatalf("have the keys %v, want one for each enforcement, and the strict one without a generation", sets)
	}
	for own, set := range sets {
		for k := range sets {
			if _, l := set.LimitOf(k); (l != nil) != (k == own) {
				t.Errorf("the rules of %s have the limit %v for %s", own, l, k)
			}
		}
	}
}
