package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A daily bucket of 240 is spent, and a balance of 1,000 pays a reservation of 400. An hour later, the refill covers
// another of 5.
func TestARefundReturnsToTheBalanceAfterARefill(t *testing.T) {
	const (
		paidAt    = 100 * quota.Second
		coveredAt = paidAt + 3600*quota.Second
	)
	set, err := rules.Parse([]quota.Source{{Name: "shop.yaml", Text: limit(240, "day", "algorithm: token_bucket")}})
	if err != nil {
		t.Fatal(err)
	}
	refund := func(n int, made quota.Micros) usage.Entry { return usage.Entry{Net: -tokens(n), Made: made} }
	for name, c := range map[string]struct {
		version accountBehaviour
		refunds []usage.Entry
		balance int
	}{
		"the balance has paid":  {newestVersion{}, []usage.Entry{refund(390, paidAt)}, 990},
		"the bucket has paid":   {newestVersion{}, []usage.Entry{refund(5, coveredAt)}, 600},
		"nothing returns twice": {newestVersion{}, []usage.Entry{refund(390, paidAt), refund(200, paidAt)}, 1000},
		"version 11 loses it":   {version11{}, []usage.Entry{refund(390, paidAt)}, 600},
	} {
		at := &accountContext{now: paidAt, version: c.version}
		a := &account{limit: set.Budgets()[0].Limit}
		topUp := &Change{ID: "order-1", TopUp: tokens(1000)}
		a.amend(at, topUp, new(Amendment).revise(topUp, a.customerOrZero()), a.limit)
		a.charge(at, usage.Entry{Net: tokens(640), Made: paidAt, Latest: paidAt}, never)
		at.now = coveredAt
		a.charge(at, usage.Entry{Net: tokens(5), Made: coveredAt, Latest: coveredAt}, never)
		for _, e := range c.refunds {
			a.refund(at, e)
		}
		if have := a.customer.Balance; have != tokens(c.balance) {
			t.Errorf("%s: the balance is %v, want %d", name, have, c.balance)
		}
	}
}
