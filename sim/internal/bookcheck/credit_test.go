package bookcheck

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A refund for Monday gives the customer credit. The limit of 100 is lowered to 10 on Monday or on Tuesday.
func TestCreditComesOnTopOfTheHighestLimitOfAPeriod(t *testing.T) {
	for name, tc := range map[string]struct {
		isLoweredOnMonday bool
		credit, bound     int64
	}{
		"without credit":               {bound: 10},
		"with credit":                  {credit: 5, bound: 105},
		"lowered in an earlier period": {isLoweredOnMonday: true, credit: 5, bound: 15},
	} {
		c := newDailyAccount(t)
		c.edit(t, "{key: user, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: fixed_window}}}")
		c.setCustomLimit(quota.Whole(100))
		c.post(150, someNoon)
		if tc.isLoweredOnMonday {
			c.setCustomLimit(quota.Whole(10))
		}
		c.now += wholeDay
		c.setCustomLimit(quota.Whole(10))
		c.post(-tc.credit, someNoon)

		cost := quota.Tokens(tc.bound+1) * quota.Token
		checks := []usage.Check{{Key: ann, Cost: cost, Need: cost, Made: c.now}}
		c.Store("eu").Took(checks, make([]usage.Verdict, 1), true, c.edits[len(c.edits)-1].rules)
		if overshoot, _ := c.Finish(); overshoot[ann] != quota.Token {
			t.Errorf("%s: %v exceed the bound by %v, want 1", name, cost, overshoot[ann])
		}
	}
}

// Nobody invoices a plain limit, so a refund for Monday gives no credit on Tuesday, unless the rule is gone then.
func TestACorrectionGivesCreditWhileNoRuleCountsTheKey(t *testing.T) {
	const daily = "{key: user, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: fixed_window}}}"
	for atRefund, want := range map[string]uint64{daily: 100, "{key: other}": 105} {
		c := newDailyAccount(t)
		c.edit(t, daily)
		c.post(150, someNoon)
		c.now += wholeDay
		c.post(0, c.now)
		c.edit(t, atRefund)
		c.post(-5, someNoon)
		c.edit(t, daily)
		c.now += 2 * wholeDay
		if _, most := c.Left(ann, quota.Whole(100)); most != quota.Whole(want) {
			t.Errorf("under %s: at most %v are left, want %d", atRefund, most, want)
		}
	}
}

// A refund of 5 is booked on Monday. Its charge is booked before it, or on Tuesday.
func TestARefundThatWaitsBeyondItsPeriodGivesCredit(t *testing.T) {
	for isChargeLate, want := range map[bool]uint64{false: 100, true: 105} {
		c := newDailyAccount(t)
		c.setCustomLimit(quota.Whole(100))
		if !isChargeLate {
			c.post(150, someNoon)
		}
		c.post(-5, someNoon)
		c.now += wholeDay
		c.post(150, someNoon)
		c.now += wholeDay
		c.post(0, c.now)
		if _, most := c.Left(ann, quota.Whole(100)); most != quota.Whole(want) {
			t.Errorf("with a late charge (%t): at most %v are left, want %d", isChargeLate, most, want)
		}
	}
}
