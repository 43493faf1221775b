package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAShadowRuleWithABudgetAndARateLimitIsDoubted(t *testing.T) {
	const (
		rate   = "{name: rate, unit: second, unit_multiplier: 10, requests_per_unit: 5}"
		budget = "{name: calls, unit: month, requests_per_unit: 900, quota: {algorithm: fixed_window}}"
		meter  = "{name: billed, unit: month, quota: {meter: true}}"
		below  = "descriptors: [{key: limit, value: rate, " +
			"rate_limit: {unit: second, unit_multiplier: 10, requests_per_unit: 5}}]"
	)
	for rule, isDoubted := range map[string]bool{
		"shadow_mode: true, rate_limits: [" + budget + ", " + rate + "]":                       true,
		"shadow_mode: true, rate_limits: [" + rate + ", {name: cash, quota: {prepaid: true}}]": true,
		"shadow_mode: true, rate_limits: [" + budget + ", " + meter + "], " + below:            false,
		"shadow_mode: true, rate_limits: [" + rate + ", " + meter + "]":                        false,
		"rate_limits: [" + budget + ", " + rate + "]":                                          false,
	} {
		text := "{domain: api, descriptors: [{key: org, " + rule + "}]}"
		set, err := Parse([]quota.Source{{Name: "a.yaml", Text: text}})
		if err != nil {
			t.Fatal(err)
		}
		have := set.Doubts()
		if isDoubted != (len(have) > 0) || isDoubted && !strings.Contains(have[0].Message, below) {
			t.Errorf("%s: have the warnings %v", rule, have)
		}
	}
}
