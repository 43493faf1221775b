package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestARestoreDeniesNoLocalFirstCustomerBelowTheirLimit(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(100, "month", withAllowances))
	eu.take(w.planAsk(30, "ann"))
	eu.take(w.planAsk(100, "spent"))
	w.pass(2 * quota.Second)
	backup := w.backup()
	eu.take(w.planAsk(10, "newer"))
	w.pass(2 * quota.Second)

	w.restore(backup)
	for end := w.now + 3*quota.Second; w.now < end; w.pass(step) {
		for name, left := range map[string]int{"ann": 70, "newer": 90, "unknown": 100} {
			if !eu.wouldAdmit(w.planAsk(left, name)) {
				t.Fatalf("at %v, %s is denied %d", w.now, name, left)
			}
		}
		if eu.wouldAdmit(w.planAsk(71, "ann")) || eu.wouldAdmit(w.planAsk(1, "spent")) {
			t.Fatalf("at %v, a limit can be exceeded", w.now)
		}
	}
	if !eu.wouldAdmit(w.planAsk(100, "newer")) {
		t.Error("the region does not follow the restored books")
	}
}

func TestOnlyALineThatWasResetIsALoss(t *testing.T) {
	w, _, _ := newLocalWorld(t, limit(100, "month", withAllowances))
	booked := &w.books.region("eu").lines[0]
	now := w.books.Now() + 60*quota.Second
	losses := func(b usage.Batch) []Absence {
		return w.planner.Losses(now, w.books, "eu", &usage.Request{Batches: []usage.Batch{b}})
	}
	for reason, batch := range map[string]usage.Batch{
		"the next batch":                {ID: 7, Prev: booked.last},
		"a repeated one":                {ID: booked.last, Prev: 7, First: true},
		"a late copy of an earlier one": {ID: 7, Prev: 8},
	} {
		if have := losses(batch); have != nil {
			t.Errorf("%s: have %v", reason, have)
		}
	}
	want := Absence{Region: "eu", At: booked.at - lossMargin, Until: now + lossMargin, Dropped: true}
	if have := losses(usage.Batch{ID: 7, Prev: booked.last, First: true}); len(have) != 1 || have[0] != want {
		t.Errorf("have %v, want %v", have, want)
	}
}
