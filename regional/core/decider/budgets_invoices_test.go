package decider

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

const invoicedRules = `domain: api
descriptors:
  - {key: user, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, notify_at: [900%]}}}
  - {key: banned, rate_limit: {unit: second, requests_per_unit: 0}}
  - key: metered
    shadow_mode: true
    rate_limits:
    - {name: plan, unit: month, requests_per_unit: 20, quota: {algorithm: fixed_window, cold_start_wait: 0s}}
    - {name: slow, unit: hour, requests_per_unit: 5, quota: {cold_start_wait: 0s}}
`

// newInvoicedWorld returns a world with invoicedRules.
func newInvoicedWorld(t *testing.T) *budgetWorld {
	return newWorldOf(t, invoicedRules)
}

// newWorldOf returns a world with some rules and limits of single keys.
func newWorldOf(t *testing.T, doc string, limits ...quota.KeyLimit) *budgetWorld {
	w := newBudgetWorld(t)
	c := quota.Config{
		Version: 2, Sources: []quota.Source{{Name: "rules.yaml", Text: doc}}, Shares: w.shares,
		Budgets: true, Cluster: quota.NewestVersion, Limits: limits,
	}
	blob, err := lease.Encode(c, "eu", w.e.Adoption())
	if err := errors.Join(err, w.store.Adopt(w.time(), "i1", c.Version, blob)); err != nil {
		t.Fatal(err)
	}
	w.read()
	w.books.Follow(budget.Config{
		Version: 2, RulesVersion: 2, Rules: w.e.Adoption().Set, Shares: w.shares, Regions: []string{"eu"}, Cluster: c.Cluster,
	})
	w.reporter.Nudge(usage.All)
	w.book()
	return w
}

// settleReserved settles an estimate that was admitted at some time.
func (w *budgetWorld) settleReserved(entries string, reserved quota.Micros, estimate, actual uint64) enforce.Decision {
	w.t.Helper()
	req, _ := enforce.Settlement(enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d(entries)}}, estimate,
		actual)
	req.Reserved = reserved
	dec, err := w.e.Decide(context.Background(), w.now, req)
	if err != nil {
		w.t.Fatal(err)
	}
	return dec
}

func TestOnlyARefundOfTheRunningPeriodFreesHeadroom(t *testing.T) {
	refundAcrossARenewal(t, newInvoicedWorld(t))
}

func refundAcrossARenewal(t *testing.T, w *budgetWorld) {
	before := w.wall()
	w.decide(80, d("user=ann"))
	w.book()
	w.amend(budget.Change{Key: "api|user=ann", Renewal: "invoice-1"})
	after := w.wall()
	w.wantStatus(w.decide(90, d("user=ann")), false, enforce.WithinLease, 910)
	w.wantStatus(w.settleReserved("user=ann", before, 80, 10), false, enforce.WithinLease, 910)
	w.wantStatus(w.settleReserved("user=ann", after, 90, 60), false, enforce.WithinLease, 940)
	w.wantUsed("api|user=ann", 60)
	if have := w.books.Usage("api|user=ann").Customer.Corrections; len(have) != 1 || have[0].Refunded != quota.Whole(70) {
		t.Errorf("have the corrections %+v", have)
	}
}

func TestShadowModeChargesWhatIsServed(t *testing.T) {
	w := newInvoicedWorld(t)
	const account = "api|metered=ann#plan"
	for range 10 {
		if dec := w.decide(4, d("metered=ann")); dec.Over || !dec.Statuses[0].Charged() {
			t.Fatalf("have %+v", dec)
		}
	}
	w.wantUsed(account, 40)
	w.decide(1, d("metered=bob"), d("banned=yes"))
	w.wantUsed("api|metered=bob#plan", 0)
	w.fail = enforce.ErrStoreDown
	w.decide(7, d("metered=ann"))
	w.fail = nil
	w.now += time.Second
	w.wantUsed(account, 47)
}

func TestADenialIsOneEventForEachTopUp(t *testing.T) {
	w := newInvoicedWorld(t)
	w.decide(900, d("user=ann"))
	for range 3 {
		w.book()
		w.decide(300, d("user=ann"))
		w.now += 3 * time.Second
	}
	if have := w.books.Queue().Events; len(have) != 1 || have[0].Needed != quota.Whole(300) {
		t.Errorf("have the events %+v", have)
	}
	w.amend(budget.Change{Key: "api|user=ann", ID: "order-1", TopUp: quota.Whole(50)})
	w.decide(300, d("user=ann"))
	w.book()
	if have := w.books.Queue().Events; len(have) != 2 {
		t.Errorf("after a top-up that is too small: have the events %+v", have)
	}
}

func TestASoftLimitBillsOverageAfterAReservationOfZero(t *testing.T) {
	for _, kind := range []string{"soft", "local", "strict"} {
		for _, storeErr := range []error{nil, enforce.ErrStoreDown} {
			t.Run(fmt.Sprint(kind, " ", storeErr), func(t *testing.T) {
				w := newAccountWorld(t, "")
				w.e.cfg.ShadowMode = kind != "soft"
				for range 10 {
					w.fail = storeErr
					dec := w.mustAdmit(enforce.Request{
						Domain: "api", Descriptors: []enforce.Descriptor{d(kind+"=a", 0)}, Reserves: true,
					})
					if !dec.Statuses[0].Charged() {
						t.Fatalf("the settlement would be waived: %+v", dec)
					}
					w.fail = nil
					settlement, _ := enforce.Settlement(enforce.Request{
						Domain: "api", Descriptors: []enforce.Descriptor{d(kind + "=a")},
					}, 0, 500)
					settlement.Accounts = dec.Charges.Accounts
					w.mustAdmit(settlement)
					w.book()
				}
				w.wantCounted(keyOfKind(kind), 5000)
			})
		}
	}
}
