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
		a.amend(at, topUp, new(Amendment).revise(topUp, a.customerOrZero(), planEntry{}, a.sums), a.limit)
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

// The customer has used 600 of 1,000 when the limit becomes 100. The statement includes 700.
func TestABalanceAdmitsWhatALoweredLimitStillIncludes(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	for balance, want := range map[int]int{0: 0, 30: 130} {
		w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window"))
		w.pass(quota.Second)
		w.hand(usage.Entry{Key: ann, Net: tokens(600), Made: w.books.now})
		w.postChanges(Change{Key: ann, Limit: new(tokens(100))})
		if balance > 0 {
			w.postChanges(Change{Key: ann, ID: "order", TopUp: tokens(balance)})
		}
		w.pass(5 * quota.Second)
		if have := w.site("eu").spend(1000, 10, user("ann")); have != want {
			t.Errorf("with a balance of %d, %d more are admitted, want %d", balance, have, want)
		}
		w.pass(5 * quota.Second)
		if p := w.books.Usage(ann).Period(); p.Paid != tokens(balance) || p.TotalOverage().Tokens != 0 {
			t.Errorf("with a balance of %d: have %+v", balance, p)
		}
	}
}

// The customer has used 100 of 100, and the balance has paid 200 of 500. A limit of 1,000 returns those to the balance,
// but only while it lasts, because nothing was used under it.
func TestALoweredLimitTakesTheBalanceBeforeItIsGranted(t *testing.T) {
	daily := func(n int) string { return limit(n, "day", "algorithm: fixed_window") }
	for name, setLimit := range map[string]func(w *world, n int){
		"an edit": func(w *world, n int) {
			w.edit(daily(n))
			finishEdit(w.t, w.books)
		},
		"a temporary limit": func(w *world, n int) {
			w.limits = []quota.KeyLimit{{Key: annsKey, Requests: int64(n), Per: day}}
			w.follow()
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newestWorld(t, daily(100))
			w.pass(quota.Second)
			w.postChanges(Change{Key: annsKey, ID: "order-1", TopUp: tokens(490)})
			w.hand(usage.Entry{Key: annsKey, Net: tokens(300), Made: w.books.now, Chosen: tokens(100)})
			w.pass(quota.Second)
			setLimit(w, 1000)
			w.postChanges(Change{Key: annsKey, ID: "order-2", TopUp: tokens(10)})
			w.pass(quota.Second)
			setLimit(w, 100)
			w.reload()
			w.pass(5 * quota.Second)
			if o, _ := w.site("eu").await(w.check(301, user("ann")), 4*quota.Second); o.Fits {
				t.Error("a cost of 301 is admitted, and 300 are left")
			}
			if have := w.site("eu").spend(1000, 10, user("ann")); have != 300 {
				t.Errorf("%d more are admitted, want 300", have)
			}
		})
	}
}
