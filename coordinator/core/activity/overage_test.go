package activity

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// startPlans has the plans free and capped, which deny, and pro, which serves overage and is as large as capped.
func startPlans(t *testing.T) *leader {
	const plan = "- {key: plan, value: %s, descriptors: [{key: org, shadow_mode: %t, rate_limit: " +
		"{unit: month, requests_per_unit: %d, quota: {algorithm: fixed_window, counter: calls}}}]}\n"
	text := "domain: shop\ndescriptors:\n" +
		"- {key: ip, rate_limit: {unit: minute, requests_per_unit: 10}}\n" +
		"- {key: trial, shadow_mode: true, rate_limit: {unit: minute, requests_per_unit: 10}}\n" +
		fmt.Sprintf(plan+plan+plan, "free", false, 10, "capped", false, 90, "pro", true, 90)
	l := start(t)
	l.apply(t, ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: text}}})
	l.pass(1, nil)
	return l
}

const acme = "shop|org=acme##counter+calls"

// exceed reports that 7 tokens of acme did not fit, beside the denials that the agent has enforced.
func (l *leader) exceed(enforced ...quota.Denial) {
	l.Report(l.now, quota.SyncRequest{Region: "us", Agent: "us-1", Age: l.now.Duration(), Activity: &quota.Activity{
		Window: time.Second, Denials: []quota.BudgetDenials{{Key: acme, Tokens: quota.Whole(7)}}, Latest: enforced,
	}})
}

func TestOverageOfASharedCounterIsNoDenial(t *testing.T) {
	denial := func(plan string, key quota.Key) []quota.Denial {
		return []quota.Denial{{Rule: "shop/plan=" + plan + "|org", Key: key, Count: 1}}
	}
	for name, tt := range map[string]struct {
		plan       uint64 // of the account, 0 if it is unknown
		enforced   []quota.Denial
		wantShadow float64
	}{
		"pro is served":                         {90, nil, 7},
		"the first request exceeds pro":         {0, nil, 7},
		"another customer is denied":            {90, denial("capped", "shop|plan=capped|org=globex"), 7},
		"too many of free are denied to list":   {90, denial("free", ""), 7},
		"free is denied, and listed only later": {10, nil, 0},
		"a plan of the same size is denied":     {90, denial("capped", "shop|plan=capped|org=acme"), 0},
		"too many of that are denied to list":   {90, denial("capped", ""), 0},
		"a downgrade is not booked yet":         {90, denial("free", "shop|plan=free|org=acme"), 0},
	} {
		l := startPlans(t)
		l.keys[acme] = &entry{key: acme, facts: facts{budget: budget.Usage{Plan: quota.Whole(tt.plan)}}}
		l.exceed(tt.enforced...)
		if all, shadow := l.keys[acme].denied(secondOf(l.now)); all != 7 || shadow != tt.wantShadow {
			t.Errorf("%s: have %v denied and %v shadow, want 7 and %v", name, all, shadow, tt.wantShadow)
		}
	}
}

func TestRealDenialsComeFirst(t *testing.T) {
	l := startPlans(t)
	usage := []quota.Usage{used("shop|ip=a", 10, 1)}
	for i := range 2 * keptKeys {
		usage = append(usage, used(fmt.Sprint("shop|trial=", i), 10, 500))
	}
	l.pass(10, map[string][]quota.Usage{"us": usage})
	keys := l.Look(l.now, Question{Order: Denied, Limit: 2}).Keys
	if keys[0].Descriptor != "ip=a" || keys[0].ShadowDenied != 0 || keys[1].ShadowDenied != keys[1].Denied {
		t.Errorf("have %+v", keys)
	}
}
