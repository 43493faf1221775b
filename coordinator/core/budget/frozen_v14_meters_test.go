package budget

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

const (
	annsMeter  = quota.Key("shop|user=ann##counter+billed")
	finalMeter = "{name: billed, unit: month, quota: {meter: true, counts: final, counter: billed}}"
)

// meteredPlans returns the plans free of 100 and pro of 1,000, each with further limits. They warn at 80 %.
func meteredPlans(besideFree, besidePro string) string {
	const plan = "{key: plan, value: %s, descriptors: [{key: user, rate_limits: [{name: plan, unit: month, " +
		"requests_per_unit: %d, quota: {" + ofCalls + ", notify_at: [80]}}, %s]}]}"
	return fmt.Sprintf("{domain: shop, descriptors: ["+plan+", "+plan+"]}",
		"free", 100, besideFree, "pro", 1000, besidePro)
}

// newShop returns a world whose books a test posts to directly, so no round may follow.
func newShop(t *testing.T, version quota.ClusterVersion, document string) *world {
	w := newWorldAt(t, version, 1, document, "eu")
	w.pass(quota.Second)
	return w
}

// bookEntry books an entry as a batch of its own, and then replaces the books by their snapshot.
func (w *world) bookEntry(e usage.Entry) {
	shard := usage.ShardOf(e.Key)
	last := w.books.region("eu").lines[shard].last
	w.post(Command{Region: "eu", Bookings: []Booking{{Shard: shard, Prev: last, ID: last + 1, Entries: []usage.Entry{e}}}})
	w.reload()
}

// bookFree books a charge or a refund of Ann's under the plan free.
func (w *world) bookFree(net int) {
	now := w.books.Now()
	w.bookEntry(usage.Entry{Key: annsCounter, Net: tokens(net), Chosen: tokens(100), Made: now, Latest: now})
}

func (w *world) bookFinal(cost int) {
	w.bookEntry(usage.Entry{Key: annsMeter, Net: tokens(cost), Made: w.books.Now()})
}

func (w *world) postChanges(changes ...Change) {
	w.t.Helper()
	m := &Amendment{Changes: changes}
	if err := w.books.Post(w.planner.Amend(w.now, began+w.now, w.books, m)); err != nil {
		w.t.Fatal(err)
	}
	w.reload()
}

// wantWarnings compares the limits of all threshold events so far.
func (w *world) wantWarnings(limits ...int64) {
	w.t.Helper()
	var have []int64
	for e := range w.books.Events().Since(0) {
		if e.Type() == ThresholdReached {
			have = append(have, e.Period.Limit.Floor())
		}
	}
	if !slices.Equal(have, limits) {
		w.t.Errorf("the warnings have the limits %v, want %v", have, limits)
	}
}

func TestAnEstimateNeitherSendsNorUsesUpAWarning(t *testing.T) {
	for _, last := range []string{"the budget", "the meter"} {
		t.Run(last+" is booked last", func(t *testing.T) {
			w := newShop(t, quota.ServingVersion, meteredPlans(finalMeter, finalMeter))
			w.bookFree(85)
			w.bookFinal(2)
			w.bookFree(-83)
			bookings := []func(int){w.bookFree, w.bookFinal}
			if last == "the budget" {
				slices.Reverse(bookings)
			}
			bookings[0](78)
			w.wantWarnings()
			bookings[1](78)
			w.wantWarnings(100)
			w.bookFinal(1)
			w.wantWarnings(100)
		})
	}
}

func TestImportedUsageCountsWithTheMeter(t *testing.T) {
	w := newShop(t, quota.ServingVersion, meteredPlans(finalMeter, finalMeter))
	w.postChanges(Change{Key: annsCounter, Brought: Brought{Used: tokens(70)}})
	w.bookFree(25)
	w.bookFinal(9)
	w.wantWarnings()
	w.bookFinal(1)
	w.wantWarnings(100)
}

func TestANewAnchorOfBothAccountsSendsNoWarningForAnEstimate(t *testing.T) {
	w := newShop(t, quota.ServingVersion, meteredPlans(finalMeter, finalMeter))
	w.bookFree(85)
	anchor := new(rules.Date(20260117))
	w.postChanges(Change{Key: annsCounter, Anchor: anchor}, Change{Key: annsMeter, Anchor: anchor})
	w.wantWarnings()

	w.postChanges(Change{Key: annsMeter, Anchor: new(rules.Date(20260120))})
	w.bookFree(1)
	w.wantWarnings(100) // the meter's period is no longer the budget's
}

func TestAnAmendmentRightAfterAnEditSendsNoWarningForAnEstimate(t *testing.T) {
	monthly := meteredPlans(finalMeter, finalMeter)
	w := newShop(t, quota.ServingVersion, strings.ReplaceAll(monthly, "unit: month", "unit: day"))
	w.postChanges(Change{Key: annsCounter, Anchor: new(rules.Date(20260101))})
	w.bookFree(85)
	w.bookFinal(2)
	w.edit(monthly)
	w.postChanges(Change{Key: annsCounter, Anchor: new(rules.Date(0))})
	w.wantWarnings()
}

func TestEstimatesCountWithoutOneFittingMeter(t *testing.T) {
	daily := strings.Replace(finalMeter, "month", "day", 1)
	thousands := strings.Replace(finalMeter, "counts:", "hits_per_request: 1000, counts:", 1)
	estimates := strings.Replace(finalMeter, "counts: final, ", "", 1)
	two := finalMeter + ", " + strings.ReplaceAll(finalMeter, "billed", "other")
	ownKey := strings.Replace(finalMeter, ", counter: billed", "", 1)
	for name, c := range map[string]struct {
		version   quota.ClusterVersion
		free, pro string
	}{
		"version 12":            {quota.StrictVersion, finalMeter, finalMeter},
		"one plan lacks it":     {quota.ServingVersion, "", finalMeter},
		"another period":        {quota.ServingVersion, daily, daily},
		"another unit":          {quota.ServingVersion, thousands, thousands},
		"it counts estimates":   {quota.ServingVersion, estimates, estimates},
		"there are two":         {quota.ServingVersion, two, two},
		"each plan has its own": {quota.ServingVersion, ownKey, ownKey},
	} {
		t.Run(name, func(t *testing.T) {
			w := newShop(t, c.version, meteredPlans(c.free, c.pro))
			w.bookFree(85)
			w.wantWarnings(100)
		})
	}
}

func TestThresholdsGoByTheMeterAfterAnUpgradeAndUnderATemporaryLimit(t *testing.T) {
	const document = "{domain: shop, descriptors: [{key: user, rate_limits: [{name: plan, unit: month, " +
		"requests_per_unit: 100, quota: {algorithm: fixed_window, notify_at: [80]}}, " +
		"{name: billed, unit: month, quota: {meter: true, counts: final}}]}]}"
	w := newShop(t, quota.StrictVersion, document)
	w.upgradeTo(quota.ServingVersion)
	w.limits = []quota.KeyLimit{{Key: "shop|user=bob#plan", Requests: 50, Per: 30 * day}}
	w.follow()
	book := func(k quota.Key) { w.bookEntry(usage.Entry{Key: k, Net: tokens(85), Made: w.books.Now()}) }
	book("shop|user=ann#plan")
	book("shop|user=bob#plan")
	w.wantWarnings()
	book("shop|user=ann#billed")
	book("shop|user=bob#billed")
	w.wantWarnings(100, 50)
}
