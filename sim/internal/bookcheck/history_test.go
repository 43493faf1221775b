package bookcheck

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestARefundMayWaitIfItsWindowMayHaveFreedAll(t *testing.T) {
	h := &history{checks: map[string][]int{}}
	h.strict = central{{at: 1, tokens: 7, made: 1}}
	const now = 3600 * quota.Second
	h.book(1, now, "eu", usage.Entry{Net: -7, Made: now}, 0)
	h.book(2, now, "us", usage.Entry{Net: 5, Made: now - 1}, 0)
	if h.strict.used() != 5 || h.lenient.used() != 0 {
		t.Errorf("%d to %d are used, want 0 to 5", h.lenient.used(), h.strict.used())
	}
}

func TestAWaitingRefundLeavesALaterChargeAlone(t *testing.T) {
	h := &history{checks: map[string][]int{}}
	const now = 3600 * quota.Second
	h.book(1, now, "eu", usage.Entry{Net: -7, Made: 10}, 0)
	h.book(2, now, "eu", usage.Entry{Net: -1, Made: 30}, 0)
	h.book(3, now, "us", usage.Entry{Net: 9, Made: 20}, 0)
	if have := h.lenient.used(); have != 8 {
		t.Errorf("at least %d are used, want 8", have)
	}
}

func TestAChargeFromAFastClockLeavesAnOlderRefundToItsOwnCharge(t *testing.T) {
	h := &history{checks: map[string][]int{}}
	const now = 3600 * quota.Second
	for step, e := range []usage.Entry{
		{Net: -37, Made: now + 5*quota.Second},
		{Net: -1, Made: now + 10*quota.Second},
		{Net: 28, Made: now + 8*quota.Second}, // it is too late for the 37
		{Net: -25, Made: now - 5*quota.Second},
		{Net: 77, Made: now - 3*quota.Second},
	} {
		h.book(step, now, "eu", e, 0)
	}
	if have := h.lenient.used(); have != 42 {
		t.Errorf("at least %d are used, want 42", have)
	}
}

const dailyBucket = "{key: user, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: token_bucket}}}"

// The account's last period is from before it became a bucket, and ends at midnight.
func TestAPeriodThatEndsWithoutARuleFreesNoBucket(t *testing.T) {
	const untilMidnight = wholeDay - someNoon%wholeDay
	for _, absence := range []quota.Micros{untilMidnight - 1, untilMidnight} {
		c := newDailyAccount(t)
		c.post(90, someNoon)
		c.edit(t, dailyBucket)
		c.edit(t, "{key: other}")
		c.now += absence
		c.edit(t, dailyBucket)
		if _, most := c.Left(ann, quota.Whole(100)); most >= quota.Whole(100) {
			t.Errorf("after %v without a rule, at most %v are left", absence.Duration(), most)
		}
	}
}

// The books keep the 5, which refill, and take the whole refund off the late charges.
func TestAWaitingRefundMayOutlastTheRefillOfALaterCharge(t *testing.T) {
	c := newDailyAccount(t)
	c.post(0, someNoon) // it gets a period
	c.edit(t, dailyBucket)
	c.post(-9, someNoon-2)
	c.post(5, someNoon+1)
	c.post(2, someNoon-3)
	c.now += wholeDay / 10
	c.post(50, someNoon-3)
	if _, most := c.Left(ann, quota.Whole(100)); most != quota.Whole(57)+rounding {
		t.Errorf("at most %v are left, want 57", most)
	}
}
