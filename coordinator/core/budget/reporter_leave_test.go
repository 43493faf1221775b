package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

func TestAStopRefundsNoCallThatCannotHaveFitted(t *testing.T) {
	stopAfterACallAtTheLimit(t, quota.NewestVersion)
}

func stopAfterACallAtTheLimit(t *testing.T, cluster quota.ClusterVersion) {
	for name, raised := range map[string]bool{"spent": false, "raised meanwhile": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorldAt(t, cluster, 1, limit(1000, "month", "algorithm: fixed_window"), "eu")
			w.pass(quota.Second)
			eu := w.site("eu")
			eu.spend(1000, 100, user("ann"))
			w.pass(2 * quota.Second)
			if raised { // another agent stores the new allowance
				stopping := eu.reporter
				eu.reporter = allowance.NewReporter(stopping.Config)
				w.edit(limit(1_000_000, "month", "algorithm: fixed_window"))
				w.pass(3 * quota.Second)
				eu.reporter = stopping
			}
			a := w.check(1000, user("ann"))
			a.Limit = tokens(1000)
			eu.storeDown = true
			eu.reporter.TakeInMemory(w.now, []usage.Check{a}, false)
			run := eu.abandon(a)
			w.pass(quota.Second)
			eu.restartAgent()
			eu.storeDown = false
			run()
			w.wantBilled(1000)
		})
	}
}

func TestAStopRefundsACallThatHasSpentARaise(t *testing.T) {
	w := newWorld(t, 1, limit(1000, "month", "algorithm: fixed_window"), "eu")
	w.pass(quota.Second)
	eu := w.site("eu")
	eu.spend(1000, 100, user("ann"))
	w.pass(2 * quota.Second)
	a := w.check(1000, user("ann"))
	eu.abandon(a)

	stopping := eu.reporter // it misses the raise, and the booking of its call
	eu.reporter = allowance.NewReporter(stopping.Config)
	w.edit(limit(2000, "month", "algorithm: fixed_window"))
	raised := a
	raised.Limit = tokens(2000)
	if o, _ := eu.await(raised, 4*quota.Second); !o.Fits {
		t.Fatalf("have %+v", o)
	}
	w.pass(2 * quota.Second)

	eu.reporter = stopping
	eu.storeDown = true
	eu.reporter.TakeInMemory(w.now, []usage.Check{a}, false)
	w.pass(quota.Second)
	eu.restartAgent()
	w.wantBilled(1000)
}

func TestAStopHandsOverWhatAnEmptyStoreRefuses(t *testing.T) {
	w, eu := outageOfEU(t)
	eu.lines = new(allowance.Lines)
	eu.storeDown = false
	eu.lastRound(false)
	eu.lastRound(false)
	if have := w.books.Usage(w.check(1, user("ann")).Key).Used; have != tokens(50) {
		t.Errorf("%v is booked, want 50", have)
	}
}
