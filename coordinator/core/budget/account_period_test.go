package budget

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestAPeriodShowsWhatItHasOverdrawn(t *testing.T) {
	x := newRollout(t, 1, strings.Replace(wallet("a"), "prepaid: true", "prepaid: true, enforcement: local_first", 1))
	k := x.askIn("us", 0).Key
	want := func(when string, p Period, overdrawn int) {
		t.Helper()
		if p.Overdrawn != tokens(overdrawn) {
			t.Errorf("%s: have %+v, want %d overdrawn", when, p, overdrawn)
		}
	}
	x.pass(quota.Second)
	x.mustServe("us", 900, 0)
	x.mustServe("eu", 900, 0)
	x.pass(quota.Second)
	want("after both regions", x.books.Usage(k).Period(), 800)
	x.amend(Change{Key: k, ID: "second", TopUp: tokens(300)})
	want("after a top-up", x.books.Usage(k).Period(), 500)
	x.skip(25 * day)
	x.pass(3 * quota.Second)
	want("in the next month", x.books.Usage(k).Period(), 0)
	x.amend(Change{Key: k, ID: "third", TopUp: tokens(600)})
	want("in the closed month", x.books.Usage(k).Customer.Closed[0], 500)
}

func TestPrepaidUsageWithoutARecordIsBilledOnce(t *testing.T) {
	const doc = "{domain: shop, descriptors: [{key: user, rate_limit: {quota: {prepaid: true}}}]}"
	for version, billedAgain := range map[quota.ClusterVersion]int{quota.NewestVersion: 0, quota.FleetVersion: 70} {
		w := newWorldAt(t, version, 1, doc, "eu")
		w.pass(quota.Second)
		lateCost := w.check(70, user("ann"))
		lateCost.Need = 0
		w.site("eu").decide(lateCost)
		w.wantBilled(70)
		w.skip((KeptPeriods + 1) * 31 * day)
		w.pass(3 * quota.Second)
		if have := w.books.Usage(lateCost.Key).Period(); have.Charged != tokens(billedAgain) {
			t.Errorf("version %d: four months later the period is %+v, want %d charged", version, have, billedAgain)
		}
	}
}

func TestTheBooksRememberTheGapOfEachRestore(t *testing.T) {
	x := newRollout(t, 1, twoPlans("a", "", ""))
	for range 3 { // each loses one day, and the day after it is whole
		backup := x.backup()
		backup.Gaps = x.books.Gaps()
		x.now += day
		x.restore(backup)
		x.pass(3 * quota.Second)
		x.skip(day)
		x.pass(3 * quota.Second)
	}
	books, err := Restore(x.books.Snapshot(), x.cfg)
	if err != nil || books.Hash() != x.books.Hash() {
		t.Fatalf("the snapshot gives other books: %v", err)
	}
	for i := range quota.Micros(6) {
		start := began + i*day + hour
		if have := books.hasLost(rules.Window{Start: start, End: start + hour}); have != (i%2 == 0) {
			t.Errorf("day %d is shortened: %v", i, have)
		}
	}
}
