package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestADayAndAMonthThatBeginTogetherHaveDifferentEvents(t *testing.T) {
	const block = "algorithm: fixed_window, notify_at: [50%]"
	w := newestWorld(t, limit(100, "day", block))
	charge := func() Event {
		w.hand((&usage.Check{Key: "shop|user=ann", Made: began + w.now}).Entry(tokens(60)))
		events := w.books.Queue().Events
		return events[len(events)-1]
	}
	w.skip(monthAfter(began, 1) - began)
	daily := charge()
	w.hand(usage.Entry{Key: "shop|user=ann", Net: -tokens(60), Made: began + w.now}) // so that the account keeps no period
	for range KeptPeriods + 1 {
		w.skip(day)
	}
	w.edit(limit(100, "month", block))
	w.skip(day)
	monthly := charge()
	if daily.Period.Start != monthly.Period.Start || daily.Occasion == monthly.Occasion {
		t.Errorf("have %+v and %+v", daily, monthly)
	}
	before7 := dedupKey("threshold", int64(daily.Period.Start), 50, int64(tokens(100)), 0)
	if monthly.Occasion != before7 {
		t.Error("the upgrade renames the events of months")
	}
}

func TestARefundedThresholdIsNotifiedOnceInEachPeriod(t *testing.T) {
	const block = "algorithm: fixed_window, notify_at: [50%], counter: calls"
	for name, tc := range map[string]struct {
		unit, more string
		want       int
	}{
		"the account is idle":     {"day", "", 1},
		"the account moves":       {"day", "-2", 1},
		"it takes another period": {"month", "", 2},
	} {
		w := newestWorld(t, limit(100, "day", block))
		book := func(cost int) {
			a := w.check(cost, user("ann"))
			w.hand(a.Entry(a.Cost))
		}
		book(60)
		book(-60)
		w.edit(limit(100, tc.unit, block+tc.more))
		for range 3 {
			w.skip(2 * idleAfter)
			w.pass(2 * TickEvery)
		}
		book(60)
		if events := w.books.Queue().Events; len(events) != tc.want {
			t.Errorf("%s: have %+v, want %d", name, events, tc.want)
		}
	}
}

func TestAFloodOfKeysThatHaveOnlyToldAThresholdIsForgotten(t *testing.T) {
	w := newestWorld(t, limit(100, "day", "algorithm: fixed_window, notify_at: [50%]"))
	for _, name := range inShard(w, "ann", 2*usage.MaxOpen) {
		charge, refund := w.check(60, user(name)), w.check(-60, user(name))
		w.hand(charge.Entry(charge.Cost))
		w.hand(refund.Entry(refund.Cost))
	}
	w.pass(3 * TickEvery)
	if have := w.books.Len(); have != MaxAccounts/usage.Shards {
		t.Errorf("the shard has %d accounts, want %d", have, MaxAccounts/usage.Shards)
	}
}
