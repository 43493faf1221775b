package rules

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAddingAFinalMeterKeepsTheAccountsOfAnUnnamedBudget(t *testing.T) {
	old := parseDescriptors(t, `- {key: org, rate_limit: {unit: month, requests_per_unit: 9}}`)
	next := parseDescriptors(t, `- {key: org, rate_limits: [{name: plan, unit: month, requests_per_unit: 9},
    {name: billed, unit: month, quota: {meter: true, counts: final}}]}`)
	if have := MovesOf(old, next); len(have) != 1 || !strings.HasSuffix(have[0].To, "#plan") {
		t.Errorf("have the moves %v, want one to the plan", have)
	}
	if next.Needs() != quota.TeamsVersion {
		t.Errorf("the rules need version %d", next.Needs())
	}
}
