package enforce

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAnOverrideReplacesTheWholeRuleAtVersion4(t *testing.T) {
	checkOverrides(t, quota.CustomerVersion, []overrideCase{
		{"version 4 counts no budget", "org=a", "5000/minute", 2000, false, 0},
		{"and no rate", "org=a", "5000/month", 100, false, 0},
	})
}

func TestRatesAndBudgetsAreChargedForAllOrNoneAtVersion4(t *testing.T) {
	chargeAllOrNone(t, newBudgetWorldAt(t, quota.CustomerVersion))
}

func TestShadowModeStopsCountingAtTheLimitAtVersion4(t *testing.T) {
	w := newWorldOf(t, quota.CustomerVersion, `{domain: api, descriptors: [
  {key: user, shadow_mode: true, rate_limit: {unit: month, requests_per_unit: 20}}]}`)
	for range 10 {
		w.want("shadow mode", false, w.decide(4, d("user=ann")))
	}
	w.wantUsed("api|user=ann", 20)
}

func TestAnOverrideAsksOneBucketAtVersion4(t *testing.T) {
	w := overrideWorld(t)
	w.cluster = quota.CustomerVersion
	w.adopt(overrideRules)
	s := w.want("a rule with several limits", false, w.decide(1, with(t, "7/minute", "many=a"))).Statuses[0]
	asks := len(w.asked[len(w.asked)-1])
	if s.Rule.ID != "api/many" || s.Limit.String() != "7 per minute" || s.Reason != WithinLease || asks != 1 {
		t.Errorf("have %s, %v, %s and %d asks", s.Rule.ID, s.Limit, s.Reason, asks)
	}
}
