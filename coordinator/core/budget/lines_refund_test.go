package budget

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

const localPlans = "counter: c, enforcement: local_first"

// wantLastToken checks that us admits exactly so much more of ann.
func (x *rollout) wantLastToken(left int) {
	x.t.Helper()
	const region = "us"
	if x.site(region).take(x.askIn(region, left+1)).Fits {
		x.t.Errorf("%s admits more than %d", region, left)
	}
	x.mustServe(region, left, 0)
}

func TestALocalFirstDowngradeHoldsAtOnce(t *testing.T) {
	for name, tc := range map[string]struct{ used, balance, left int }{
		"more than the small plan is used": {used: 3000},
		"less is used":                     {used: 800, left: 200},
		"a balance stays":                  {used: 3000, balance: 70, left: 70},
	} {
		t.Run(name, func(t *testing.T) {
			x := newRollout(t, 1, twoPlans("a", localPlans, localPlans))
			if tc.balance > 0 {
				x.amend(Change{Key: x.askIn("us", 0).Key, ID: "order", TopUp: tokens(tc.balance)})
			}
			x.site("us").spend(tc.used, tc.used, customer("plan=pro,user=ann")...)
			x.pass(quota.Second)
			x.wantLastToken(tc.left)
		})
	}
}

func TestALocalFirstRegionSpendsItsRefundsBeforeTheyAreBooked(t *testing.T) {
	anchor := rules.Date(20270110)
	for name, tc := range map[string]struct {
		record               Change
		charge, refund, left int
		age                  quota.Micros // of the charge
		isSealed             bool
	}{
		"the charge is booked":         {charge: 600, refund: 580, left: 980},
		"it is sealed":                 {charge: 600, refund: 580, left: 980, isSealed: true},
		"a balance has paid":           {record: Change{ID: "a", TopUp: tokens(500)}, charge: 1500, refund: 900, left: 900},
		"the refund is too large":      {charge: 1000, refund: 5000, left: 1000},
		"it is for the last month":     {charge: 600, refund: 580, left: 400, age: 20 * day},
		"it is for the last period":    {record: Change{Anchor: &anchor}, charge: 600, refund: 580, left: 400, age: 5 * day},
		"it is for an anchored period": {record: Change{Anchor: &anchor}, charge: 600, refund: 580, left: 980},
	} {
		t.Run(name, func(t *testing.T) {
			x := newRollout(t, 1, twoPlans("a", localPlans, localPlans))
			us := x.site("us")
			tc.record.Key = x.askIn("us", 0).Key
			x.amend(tc.record)
			x.pass(quota.Second)
			us.cut = tc.isSealed
			refund := x.askIn("us", -tc.refund)
			refund.Made -= tc.age
			x.mustServe("us", tc.charge, 0)
			x.pass(quota.Second)
			us.cut = true
			us.take(refund)
			x.mustServe("us", tc.left-10, 0)
			x.pass(quota.Second)
			x.wantLastToken(10)
			us.cut = false
			x.pass(quota.Second)
			if tc.age == 0 {
				x.wantLastToken(0)
			}
		})
	}
}

func TestALocalFirstRegionSpendsNoRefundThatTheBooksWithhold(t *testing.T) {
	plans := twoPlans("a", localPlans, localPlans)
	prepaid := strings.Replace(wallet("a"), "prepaid: true", "prepaid: true, enforcement: local_first", 1)
	for name, tc := range map[string]struct {
		rules string
		// Ann is charged 1,000, and then so much under the large plan. A top-up and the refunds follow.
		underPro, topUp int
		refunds         []int
		// atOnce is what she can spend before the refunds are booked, and later what that adds.
		atOnce, later int
	}{
		"a reservation is refunded twice": {rules: plans, refunds: []int{1000, 1000}, atOnce: 1000},
		"its top-up is reversed":          {rules: prepaid, topUp: -1000, refunds: []int{1000}},
		"a part of it is reversed":        {rules: prepaid, topUp: -300, refunds: []int{1000}, later: 700},
		"a larger plan has covered it": { // and what she then spends of the balance, too
			rules: plans, underPro: 2000, topUp: 70, refunds: []int{500}, atOnce: 70, later: 70,
		},
	} {
		t.Run(name, func(t *testing.T) {
			x := newRollout(t, 1, tc.rules)
			us := x.site("us")
			x.mustServe("us", 1000, quota.Second)
			if tc.underPro > 0 {
				us.spend(tc.underPro, tc.underPro, customer("plan=pro,user=ann")...)
			}
			refund := x.askIn("us", -1)
			refund.Purpose = usage.Settlement
			x.pass(quota.Second)
			if tc.topUp != 0 {
				x.amend(Change{Key: refund.Key, ID: "second", TopUp: tokens(tc.topUp)})
			}
			x.pass(quota.Second)
			for _, amount := range tc.refunds {
				refund.Cost = tokens(-amount)
				us.take(refund)
			}
			x.wantLastToken(tc.atOnce)
			x.pass(2 * quota.Second)
			x.wantLastToken(tc.later)
		})
	}
}
