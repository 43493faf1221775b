package budget

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

const (
	billion = 1_000_000_000 * quota.Token
	// heavyUser is the customer of these tests.
	heavyUser = quota.Key("shop|user=ann")
)

// handMany books an amount of a request n times.
func (w *world) handMany(n int, a usage.Check, net quota.Tokens) {
	a.Key = heavyUser
	handed := Booking{
		Shard: usage.ShardOf(a.Key), ID: w.rand.Uint64() | 1, Entries: slices.Repeat([]usage.Entry{a.Entry(net)}, n),
	}
	w.post(Command{Now: began + w.now, Region: "eu", Handed: []Booking{handed}})
}

// laterRequest returns a request that is made after all earlier ones.
func (w *world) laterRequest() usage.Check {
	w.pass(step)
	return usage.Check{Made: began + w.now}
}

func wantBillions(t *testing.T, what string, have quota.Total, want int64) {
	t.Helper()
	if have.Float() != float64(want)*1e9 {
		t.Errorf("%s: have %v, want %d billion", what, have, want)
	}
}

func TestARefundFindsItsChargeBeforeManyBillions(t *testing.T) {
	for _, later := range []int{2, 20_000} { // the second period has 10^14
		w := newestWorld(t, limit(1000, "month", "algorithm: fixed_window, overage: true"))
		first := w.laterRequest()
		w.handMany(4, first, 5*billion)
		w.handMany(later, w.laterRequest(), 5*billion)
		w.handMany(3, first, -5*billion)
		w.restartLeader()
		u := w.books.Usage(heavyUser)
		wantBillions(t, "charged", u.Period().TotalCharged(), 5+5*int64(later))
		wantBillions(t, "used", u.TotalUsed(), 5+5*int64(later))
	}
}

func TestRefundsOfBillionsCancelNoLaterCharge(t *testing.T) {
	w := newestWorld(t, limit(1000, "month", "algorithm: fixed_window"))
	lost := w.laterRequest()
	w.handMany(10, w.laterRequest(), 5*billion)
	w.handMany(2*keptPending, lost, -5*billion)
	p := w.books.Usage(heavyUser).Period()
	wantBillions(t, "charged", p.TotalCharged(), 50)
	wantBillions(t, "unplaced", quota.TotalOf(p.Unplaced), 10*keptPending)
}

func TestAClosedPeriodIsCorrectedByManyBillions(t *testing.T) {
	w := newestWorld(t, limit(1000, "day", "algorithm: fixed_window, overage: true"))
	request := w.laterRequest()
	w.handMany(10, request, 5*billion)
	w.skip(day)
	w.handMany(1, w.laterRequest(), 5*billion)
	w.handMany(6, request, -5*billion)
	w.restartLeader()
	u := w.books.Usage(heavyUser)
	wantBillions(t, "the running period", u.Period().TotalCharged(), 5)
	wantBillions(t, "corrected", quota.TotalOf(u.Customer.Corrections[0].Refunded), 30)
	wantBillions(t, "credit", u.Period().TotalPaid().Add(u.Customer.Balance), 30)
	if h := w.books.view(heavyUser).hint(&w.books.accountContext, heavyUser); h.Terms.Balance != quota.MaxTokens {
		t.Errorf("the hint has a balance of %v", h.Terms.Balance)
	}
	w.mustAmend(Change{Key: heavyUser, Limit: new(tokens(5))})
}

func TestAPrepaidDebtOfManyBillionsIsKept(t *testing.T) {
	w := newestWorld(t, "{domain: shop, descriptors: [{key: user, rate_limit: {quota: {prepaid: true}}}]}")
	w.mustAmend(Change{Key: heavyUser, ID: "first", TopUp: 4 * billion})
	request := w.laterRequest()
	w.handMany(10, request, 5*billion)
	w.handMany(4, request, -5*billion)
	w.mustAmend(Change{Key: heavyUser, ID: "second", TopUp: 4 * billion})
	w.restore(w.backup())
	u := w.books.Usage(heavyUser)
	wantBillions(t, "debt", quota.TotalOf(-u.Customer.Balance), 22)
	wantBillions(t, "overdrawn", quota.TotalOf(u.Period().Overdrawn), 22)
	wantBillions(t, "from the balance", u.Period().TotalPaid(), 30)

	w.handMany(20_000, w.laterRequest(), 5*billion)
	u = w.books.Usage(heavyUser)
	wantBillions(t, "debt and overage", u.Period().TotalOverage().Add(-u.Customer.Balance), 100_022)
}

func TestEachAlgorithmCountsManyBillions(t *testing.T) {
	for algorithm, afterThreeDays := range map[string]int64{
		"fixed_window": 0, "sliding_window_log": 0, "sliding_window_counter": 0, "token_bucket": 18, "leaky_bucket": 18,
	} {
		w := newestWorld(t, limit(4_000_000_000, "day", "algorithm: "+algorithm))
		request := w.laterRequest()
		w.handMany(10, request, 5*billion)
		w.handMany(4, request, -5*billion)
		w.restartLeader()
		u := w.books.Usage(heavyUser)
		wantBillions(t, algorithm, u.TotalUsed(), 30)
		wantBillions(t, algorithm+", charged", u.Period().TotalCharged(), 30)
		w.skip(3 * day)
		w.pass(3 * quota.Second)
		w.post(Command{Now: began + w.now})
		if have := w.books.Usage(heavyUser).Used; (have+billion/2)/billion != quota.Tokens(afterThreeDays) {
			t.Errorf("%s: have %v after three days, want %d billion", algorithm, have, afterThreeDays)
		}
	}
}

func TestHoldsOfManyBillionsAreReleasedExactly(t *testing.T) {
	w := newestWorld(t, limit(1000, "month", "algorithm: fixed_window, overage: true"))
	request := w.laterRequest()
	request.Until = request.Made + day
	w.handMany(10, request, 5*billion)
	w.handMany(4, request, -5*billion)
	wantBillions(t, "held", quota.TotalOf(w.books.Usage(heavyUser).Held), 30)
}

func TestResetsIncludeManyBillions(t *testing.T) {
	w := newestWorld(t, limit(4_000_000_000, "month", "algorithm: fixed_window, overage: true"))
	for range 5 {
		w.post(Command{Forgive: []quota.Key{heavyUser}})
		w.handMany(1, w.laterRequest(), 5*billion)
	}
	wantBillions(t, "overage", w.books.Usage(heavyUser).Period().TotalOverage(), 5)
}

func TestSumsWidenWithTheUpgradeToVersion16(t *testing.T) {
	w := newWorldAt(t, quota.DefaultsVersion, 1, limit(1000, "month", "algorithm: fixed_window"), "eu")
	w.pass(quota.Second)
	w.handMany(4, w.laterRequest(), 5*billion)
	w.restartLeader()
	w.handMany(4, w.laterRequest(), 5*billion)
	before := w.backup()
	if have := w.books.Usage(heavyUser).Used; have != quota.MaxTokens || before.Needs() > quota.DefaultsVersion {
		t.Errorf("at version 15, %v are used, and a backup needs version %d", have, before.Needs())
	}
	w.upgradeTo(quota.SettlementVersion)
	w.handMany(1, w.laterRequest(), 5*billion)
	after := w.backup()
	have := w.books.Usage(heavyUser).Used
	if have != quota.MaxTokens+5*billion || after.Needs() != quota.SettlementVersion {
		t.Errorf("at version 16, %v are used, and a backup needs version %d", have, after.Needs())
	}
}

func TestBillionsInMemoryReachTheBooks(t *testing.T) {
	for name, end := range map[string]func(*site){
		"flushed":     func(s *site) { s.storeDown = false },
		"handed over": (*site).restartAgent,
	} {
		w := newestWorld(t, limit(1000, "month", "algorithm: fixed_window"))
		eu := w.site("eu")
		eu.storeDown = true
		a := w.check(0, user("ann"))
		a.Cost = 5 * billion
		for range 2000 { // more than one flush can take
			eu.reporter.TakeInMemory(w.now, []usage.Check{a}, true)
		}
		end(eu)
		w.pass(6 * quota.Second)
		wantBillions(t, name, w.books.Usage(heavyUser).Period().TotalCharged(), 10_000)
	}
}
