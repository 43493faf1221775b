package rules

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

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
