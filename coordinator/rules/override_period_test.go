package rules

import (
	"errors"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// For any period, the agent and the coordinator derive the same limit, and the override round-trips through its text
// form.
func TestAnOverrideForSeveralUnitsIsInItsKey(t *testing.T) {
	set, err := Parse([]quota.Source{{Name: "a.yaml", Text: "domain: mail\ndescriptors: [{key: sender, rate_limit: {unit: hour, requests_per_unit: 9}}]"}})
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		unit := Unit(rapid.IntRange(1, len(unitLengths)-1).Draw(t, "unit"))
		n := rapid.OneOf(rapid.Uint32Range(1, 70), rapid.Uint32Min(1)).Draw(t, "multiplier")
		one, err := NewOverride(40, unit)
		if err != nil {
			t.Fatal(err)
		}
		o, err := one.Times(n)
		if tooLong := float64(n)*unit.Period().Duration().Hours() > MaxPeriod.Hours(); tooLong != errors.Is(err, ErrOverride) {
			t.Fatalf("too long: %v, and have %v", tooLong, err)
		} else if tooLong {
			return
		}
		_, l, key := set.Overridden("mail", []Entry{{"sender", "bo"}}, o)
		per := unit.Period() * quota.Micros(n)
		if _, found := set.LimitOf(key); found == nil || found.Rate != l.Rate || l.Rate.Per != per || l.Unit.Period()*quota.Micros(l.Multiplier) != per {
			t.Fatalf("%s: the agent has %+v, and the coordinator %+v", key, l, found)
		}
		if l.IsBudget() && l.Multiplier > 1 {
			t.Errorf("%s is a budget", o)
		}
		if typed, err := ParseOverride(o.String()); err != nil || typed != o {
			t.Errorf("%s is read as %s, %v", o, typed, err)
		}
	})
}

func TestOlderClustersTakeOnlyOverridesOfOneUnit(t *testing.T) {
	for text, refused := range map[string]bool{"7/10m": true, "7/2d": true, "7/60s": false, "7/hour": false} {
		o, err := ParseOverride(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := o.Check(0); refused != (err != nil) || refused && !strings.Contains(err.Error(), "cluster upgrade") {
			t.Errorf("%s: have %v", text, err)
		}
		if err := o.Check(quota.CustomerVersion); err != nil {
			t.Errorf("%s: have %v", text, err)
		}
	}
}
