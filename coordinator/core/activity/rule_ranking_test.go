package activity

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestTheBusiestRuleIsListedAmongThousands(t *testing.T) {
	l := start(t)
	report := func(all ...quota.RuleActivity) {
		a := &quota.Activity{Window: time.Second, Rules: all}
		l.Report(l.now, quota.SyncRequest{Region: "eu", Agent: "eu-1", Age: l.now.Duration(), Activity: a})
	}
	for second := range 20 {
		for i := range 3000 {
			report(quota.RuleActivity{Rule: fmt.Sprint("api/r", i), Admitted: 2})
		}
		// It comes late and only denies, and each of its 30 reports is smaller than those of other rules.
		for i := 0; second >= 10 && i < 30; i++ {
			report(quota.RuleActivity{Rule: "shop/login", Denied: 1})
		}
		l.pass(1, nil)
		if len(l.rules) > maxRules || len(l.ranking.scores) > rankedRules {
			t.Fatalf("%d rules have a history, and %d a score", len(l.rules), len(l.ranking.scores))
		}
	}
	for _, order := range []Order{Used, Denied, Asked} {
		if have := l.Look(l.now, Question{Order: order, Limit: 1}).Rules; len(have) != 1 || have[0].ID != "shop/login" {
			t.Errorf("order %d: the list begins with %+v", order, have)
		}
	}
	l.pass(Span+2, nil)
	if len(l.rules)+len(l.ranking.scores) > 0 {
		t.Errorf("without traffic, %d rules keep a history, and %d a score", len(l.rules), len(l.ranking.scores))
	}
}
