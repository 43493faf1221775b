package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	oneHourlyLimit = "rate_limit: {unit: hour, requests_per_unit: 5}"
	spikeLimit     = "{name: spike, unit: second, requests_per_unit: 50}"
)

// besideASpike returns an hourly limit with a name and a quota block, and a second limit.
func besideASpike(block string) string {
	return "rate_limits: [{name: hourly, unit: hour, requests_per_unit: 5, quota: {" + block + "}}, " + spikeLimit + "]"
}

func parseUserLimits(limits string) (*Set, error) {
	return Parse([]quota.Source{{Text: "{domain: api, descriptors: [{key: user, " + limits + "}]}"}})
}

func userLimits(t *testing.T, limits string) *Set {
	t.Helper()
	set, err := parseUserLimits(limits)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestWasKeepsTheKeysOfARateLimit(t *testing.T) {
	ann := []Entry{{"user", "ann"}}
	old := userLimits(t, oneHourlyLimit)
	before := quota.Generations{Unused: 9, Rates: []quota.Generation{{Rule: "api/user", Number: 7}}}
	old.Stamp(before.Rates)
	key := old.Match("api", ann).Key("api", ann, 0)

	next := userLimits(t, besideASpike(`was: ""`))
	next.Stamp(next.GenerationsAt(quota.NewestVersion, old, before, 12).Rates)
	if have := next.Match("api", ann).Key("api", ann, 0); have != key {
		t.Errorf("have the key %s, want %s", have, key)
	}
	if _, l := next.LimitOf(key); l == nil || l.Name != "hourly" {
		t.Errorf("%s is counted by %v", key, l)
	}
	if gone := Gone(old, next); len(gone) > 0 {
		t.Errorf("%v are gone", gone)
	}
	if next.Needs() != quota.CommandsVersion {
		t.Errorf("the rules need cluster version %d", next.Needs())
	}

	custom, err := old.Match("api", ann).ParseRate("api|user=ann", "20/hour")
	if err != nil {
		t.Fatal(err)
	}
	custom.Key = NewEdit(old, next, quota.NewestVersion).KeyOfLimit(custom.Key)
	if _, l := next.With([]quota.KeyLimit{custom}).LimitOf(key); l == nil || l.RequestsPerUnit != 20 {
		t.Errorf("a custom rate of 20 has become %v", l)
	}
}

func TestADiffSaysWhatBecomesOfTheCountersOfARenamedRateLimit(t *testing.T) {
	for _, tc := range []struct{ before, after, want string }{
		{oneHourlyLimit, besideASpike(""), "to keep its counters, add `was: \"\"` to the `quota` of the limit `hourly`"},
		{oneHourlyLimit, besideASpike(`was: ""`), "the limit `hourly` keeps its counters"},
		{oneHourlyLimit, besideASpike(`was: "", enforcement: local_first`), usageLost},
		{besideASpike(`was: ""`), besideASpike(""), usageLost},
		{besideASpike(""), oneHourlyLimit, "add `was: \"hourly\"` to the `quota` of the rule's limit"},
	} {
		changes := Diff(userLimits(t, tc.before), userLimits(t, tc.after))
		if !slices.ContainsFunc(changes, func(c Change) bool { return strings.HasSuffix(c.Detail, tc.want) }) {
			t.Errorf("from %s to %s: have %+v, want %q", tc.before, tc.after, changes, tc.want)
		}
	}
}

func TestTwoLimitsCannotShareTheirKeys(t *testing.T) {
	_, err := parseUserLimits(besideASpike("was: spike"))
	if err == nil || !strings.Contains(err.Error(), "the limit `spike` counts under that name too") {
		t.Errorf("have %v", err)
	}
}

func TestWasDoesNotHideAChangeOfUnits(t *testing.T) {
	next := userLimits(t, besideASpike(`was: "", hits_per_request: 10`))
	if SameUnits(userLimits(t, oneHourlyLimit), next) == nil {
		t.Error("the counters would be read in another unit")
	}
}
