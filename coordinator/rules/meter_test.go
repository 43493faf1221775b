package rules

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAMeterThatDiffersFromItsBudgetGetsAWarning(t *testing.T) {
	plan := func(unit, more string) string {
		return fmt.Sprintf("{name: %s-plan, unit: %[1]s, requests_per_unit: 9, quota: {algorithm: fixed_window, %s}},",
			unit, more)
	}
	meter := func(unit, more string) string {
		return fmt.Sprintf("{name: %s-meter, unit: %[1]s, quota: {meter: true, counts: final, %s}},", unit, more)
	}
	const berlin = "time_zone: Europe/Berlin"
	const prepaid = "{name: credit, quota: {prepaid: true}},"
	const bucket = "{name: bucket, unit: month, requests_per_unit: 9, quota: {algorithm: token_bucket}},"
	monthly := meter("month", "")
	for _, tc := range []struct{ name, limits, want string }{
		{"equal", plan("month", berlin) + meter("month", berlin), ""},
		{"no budget", monthly + meter("day", ""), ""},
		{"a daily cap beside the pair", plan("day", "") + plan("month", "") + monthly, ""},
		{"a daily meter beside the pair", plan("month", "") + meter("day", "") + monthly, ""},
		{"prepaid", prepaid + monthly, ""},
		{"prepaid in a zone", prepaid + meter("month", berlin), "meter, remove `time_zone`"},
		{"zone", plan("day", "") + plan("month", berlin) + monthly, "meter, write `" + berlin + "`"},
		{"unit", plan("week", "") + monthly, "meter, write `unit: week`"},
		{"start", plan("month", "starts: 17") + monthly, "meter, write `starts: \"17 00:00:00\"`"},
		{"alignment", plan("month", "align: epoch") + meter("month", berlin), "write `align: epoch`, remove `time_zone`"},
		{"cents", plan("month", "hits_per_request: 100") + monthly, "meter, write `hits_per_request: 100`"},
		{"cents in the meter", plan("month", "") + meter("month", "hits_per_request: 100"), "`hits_per_request: 1`"},
		{"that advice, followed", plan("month", "") + meter("month", "hits_per_request: 1"), ""},
		{"no periods", bucket + monthly, "budget, write `algorithm: fixed_window`"},
	} {
		have := parseDescriptors(t, "- {key: org, rate_limits: ["+tc.limits+"]}").Doubts()
		if len(have) != min(1, len(tc.want)) || !strings.Contains(have.Error(), tc.want) {
			t.Errorf("%s: have %q, want %q", tc.name, have, tc.want)
		}
	}
}

func TestAPairFindsTheOtherAccountOfACustomer(t *testing.T) {
	const rule = `- {key: plan, value: pro, descriptors: [{key: org, hash_value: %t, rate_limits: [
    {name: plan, unit: month, requests_per_unit: 9, quota: {algorithm: fixed_window, %s}},
    {name: "billed#1", unit: month, quota: {meter: true, counts: final, %s}}]}]}`
	for _, counters := range [][2]string{{}, {"counter: a", ""}, {"", "counter: b"}, {"counter: a", "counter: b"}} {
		for _, hashed := range []bool{false, true} {
			p := parseDescriptors(t, fmt.Sprintf(rule, hashed, counters[0], counters[1])).MeterPairs()[0]
			for _, org := range []string{"ann", "a|b#c=d", strings.Repeat("long", 200)} {
				request := []Entry{{"plan", "pro"}, {"org", org}}
				budget := quota.Key(p.Rule.AppendBudgetKey(nil, p.Rule.Domain, request, 0))
				meter := quota.Key(p.Rule.AppendBudgetKey(nil, p.Rule.Domain, request, 1))
				if p.MeterKey(budget) != meter || p.BudgetKey(meter) != budget {
					t.Errorf("have %s and %s, want %s and %s", p.BudgetKey(meter), p.MeterKey(budget), budget, meter)
				}
			}
		}
	}
}
