package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func oneLimit(limit string) []quota.Source {
	return apiDocument("{key: user, rate_limit: {" + limit + "}}")
}

func TestOnlyACalendarPeriodHasADefaultAlgorithm(t *testing.T) {
	for _, length := range []string{
		"hour, unit_multiplier: 24", "second, unit_multiplier: 86400", "day, unit_multiplier: 7",
		"day, unit_multiplier: 30", "week, unit_multiplier: 2", "month, unit_multiplier: 5", "year, unit_multiplier: 2",
	} {
		limit := "requests_per_unit: 1, unit: " + length
		_, _, err := ParseNew(oneLimit(limit))
		if err == nil {
			t.Fatalf("%s is accepted", length)
		}
		for _, choice := range []string{"algorithm: token_bucket", "algorithm: fixed_window, align: epoch"} {
			if !strings.Contains(err.Error(), choice) {
				t.Errorf("%s: %q does not offer %s", length, err, choice)
			}
			storedWithDefaults(t, Input{}, oneLimit(limit+", quota: {"+choice+"}"))
		}
		exempt := map[string]Input{"envoyproxy": {Dialect: DialectEnvoyproxy}, "xDS": {AllowIneffective: true}}
		for name, in := range exempt {
			if l := mustAccept(t, storedWithDefaults(t, in, oneLimit(limit))).Rules()[0].Limits[0]; !l.InFixedWindows() {
				t.Errorf("%s in %s: have %v", length, name, l.Algorithm)
			}
		}
	}
}

func TestALimitInEffectKeepsItsAlgorithmUntilItIsChanged(t *testing.T) {
	document := func(weekly, perMinute, block string) []quota.Source {
		return apiDocument("{key: user, rate_limits: [" +
			"{name: fast, unit: minute, requests_per_unit: " + perMinute + "}, " +
			"{name: slow, unit: day, unit_multiplier: 7, requests_per_unit: " + weekly + block + "}]}")
	}
	for block, want := range map[string]Algorithm{
		", quota: {algorithm: fixed_window, align: epoch}": FixedWindow,
		"": TokenBucket,
	} {
		in := Input{InForce: mustAccept(t, document("5", "9", block)), Defaults: &Defaults{}}
		for _, perMinute := range []string{"9", "10"} {
			stored := storedWithDefaults(t, in, document("5", perMinute, ""))
			if have := mustAccept(t, stored).Rules()[0].Limits[1].Algorithm; have != want {
				t.Errorf("have %v, want %v", have, want)
			}
			if again := storedWithDefaults(t, in, stored); !slices.Equal(again, stored) {
				t.Errorf("a second pass gives\n%s", again[0].Text)
			}
		}
		if _, _, err := in.Parse(document("6", "9", "")); err == nil {
			t.Errorf("a changed %v is accepted without its algorithm", want)
		}
	}
}
