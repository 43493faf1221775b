package budget

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// nextDay begins the next day, and closes the periods of all accounts.
func (w *world) nextDay() {
	w.now += day
	post, _ := w.planner.clock.command(w.now, began+w.now, w.books)
	post.Turn = usage.All
	w.post(post)
}

func (w *world) chargeNow(k quota.Key, net quota.Tokens) {
	w.hand(usage.Entry{Key: k, Net: net, Made: began + w.now, Latest: began + w.now})
}

func TestABilledAccountKeepsAndAnnouncesItsPeriods(t *testing.T) {
	const shadow = "{domain: shop, descriptors: [{key: user, shadow_mode: true, rate_limit: " +
		"{unit: day, requests_per_unit: 100, quota: {algorithm: fixed_window}}}]}"
	const meter = "{domain: shop, descriptors: [{key: user, rate_limit: {unit: day, quota: {meter: true}}}]}"
	plain := limit(100, "day", "algorithm: fixed_window")
	for name, tc := range map[string]struct {
		document            string
		version             quota.ClusterVersion
		hasRecord           bool
		kept, announcements int
	}{
		"a meter":       {meter, quota.NewestVersion, false, 50, 60},
		"shadow mode":   {shadow, quota.NewestVersion, false, 50, 60},
		"a counter":     {limit(100, "day", "algorithm: fixed_window, counter: c"), quota.NewestVersion, false, 50, 60},
		"a record":      {plain, quota.NewestVersion, true, 50, 60},
		"a plain limit": {plain, quota.NewestVersion, false, 1, 0},
		"version 14":    {meter, quota.ServingVersion, false, 1, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorldAt(t, tc.version, 1, tc.document, "eu")
			w.pass(quota.Second)
			k := w.check(0, user("ann")).Key
			if tc.hasRecord {
				w.mustAmend(Change{Key: k, ID: "order", TopUp: tokens(5)})
			}
			announcements := 0
			for range 60 { // every other day has usage
				w.chargeNow(k, tokens(10))
				seen := w.books.Events().Last()
				w.nextDay()
				announcements += len(w.books.Events().After(seen))
				w.nextDay()
			}
			w.reload()
			closed := w.books.Usage(k).Customer.Closed
			kept := slices.DeleteFunc(slices.Clone(closed), func(p Period) bool { return p.Charged == 0 })
			if len(kept) != tc.kept || len(closed) != tc.kept+2 || announcements != tc.announcements {
				t.Errorf("have %d of %d periods with usage, and %d events", len(kept), len(closed), announcements)
			}
			if last := closed[len(closed)-1]; tc.hasRecord && (!last.HasBalance || last.Balance != tokens(5)) {
				t.Errorf("%+v lacks the closing balance", last)
			}
		})
	}
}

func TestAPeriodsSumsAreExactBeyondMaxTokens(t *testing.T) {
	const each = 9_000_000_000*quota.Token + 1
	w := newestWorld(t, "{domain: shop, descriptors: [{key: user, rate_limit: {unit: month, quota: {meter: true}}}]}")
	for range 2000 {
		w.chargeNow("shop|user=ann", each)
	}
	w.hand(usage.Entry{Key: "shop|user=ann", Net: -each, Made: began + w.now})
	w.restore(w.backup())
	w.reload()
	u := w.books.Usage("shop|user=ann")
	if have := u.Period().TotalCharged().String(); have != "17991000000000.001999" {
		t.Errorf("have charged %s", have)
	}
}

// BenchmarkNewAddressesEachDay reports the most accounts and events that a plain daily limit has, if it sees 200,000
// new keys a day.
func BenchmarkNewAddressesEachDay(b *testing.B) {
	for b.Loop() {
		w := newWorld(b, 1, limit(1000, "day", "algorithm: fixed_window"), "eu")
		w.pass(quota.Second)
		most := 0
		for date := range 8 {
			var byShard [usage.Shards][]usage.Entry
			for i := range 200_000 {
				k := quota.Key(fmt.Sprintf("shop|user=10.%d.%d.%d", date, i/256, i%256))
				byShard[usage.ShardOf(k)] = append(byShard[usage.ShardOf(k)],
					usage.Entry{Key: k, Net: tokens(3), Made: began + w.now})
			}
			for _, entries := range byShard {
				w.bookBatch("eu", entries[0].Key, entries...)
			}
			most = max(most, w.books.Len())
			w.nextDay()
			w.skip(idleAfter)
			w.pass(2 * usage.Shards * TickEvery)
		}
		b.ReportMetric(float64(most), "accounts")
		b.ReportMetric(float64(w.books.Events().len()), "events")
		b.ReportMetric(float64(w.planner.Forgotten()), "evicted")
	}
}
