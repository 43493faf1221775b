package budget

import (
	"context"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// failingAdd is a store that goes down during its first Add.
type failingAdd struct {
	*site
	executes, failed bool
}

func (s *failingAdd) Add(ctx context.Context, b Batch) (bool, error) {
	if s.failed {
		return s.site.Add(ctx, b)
	}
	if s.executes {
		s.lines.Add(s.w.now, b)
	}
	s.failed = true
	s.storeDown = true
	return false, errStoreDown
}

func TestUsageFromMemoryIsNotBilledTwice(t *testing.T) {
	for name, tc := range map[string]struct {
		executes     bool
		away         quota.Micros
		used, waived int
	}{
		"the store remembers the batch":   {true, hour / 2, 50, 0},
		"the store gets it in time":       {false, hour / 2, 50, 0},
		"the store has forgotten it":      {true, 2 * hour, 50, 1},
		"the store may have forgotten it": {false, 2 * hour, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w, eu := outageOfEU(t, quota.EnforcementVersion)
			waived := 0
			eu.clerk.cfg.Waived = func(entries int) { waived += entries }
			eu.clerk.cfg.Store = &failingAdd{site: eu, executes: tc.executes}
			eu.storeDown = false
			w.pass(quota.Second)
			w.skip(tc.away)
			eu.storeDown = false
			w.pass(5 * quota.Second)
			used := w.books.Usage(w.ask(1, user("ann")).Key).Used
			if owed, _ := eu.clerk.Owed(); used != tokens(tc.used) || waived != tc.waived || len(owed) > 0 {
				t.Errorf("%v is used, %d waived and %v owed; want %d, %d and nothing", used, waived, owed, tc.used, tc.waived)
			}
		})
	}
}

// slowAdd is a store that has time for only one Add in each round.
type slowAdd struct {
	*site
	calls int
}

func (s *slowAdd) Add(ctx context.Context, b Batch) (bool, error) {
	s.calls++
	if s.calls > 1 {
		return false, context.DeadlineExceeded
	}
	return s.site.Add(ctx, b)
}

func TestAStopLosesNothingToASlowStore(t *testing.T) {
	w, eu := ticketWorld(t, quota.ResilienceVersion)
	var asks []Ask
	for i := range 40 {
		a := w.ask(1, user(fmt.Sprint(i)))
		a.Need = 0
		asks = append(asks, a)
	}
	eu.clerk.Alone(w.now, asks, true)
	for range 3 {
		eu.clerk.cfg.Store = &slowAdd{site: eu}
		eu.lastRound(true)
	}
	for _, a := range asks {
		if have := w.books.Usage(a.Key).Used; have != tokens(1) {
			t.Errorf("%s is billed %v, want 1", a.Key, have)
		}
	}
}

func TestAnOutdatedLineTakesNoRefundWithoutATicket(t *testing.T) {
	w, eu := ticketWorld(t, quota.ResilienceVersion)
	snapshot := eu.lines.Clone()
	reserve, refund := w.reservation()
	eu.decide(reserve)
	w.pass(2 * quota.Second)
	eu.lines = snapshot
	eu.lines.Restart()
	eu.cut = true
	if o := eu.decide(refund); o.Uncharged != tokens(3900) {
		t.Fatalf("the line has taken the refund: %+v", o)
	}
	eu.clerk.Alone(w.now, []Ask{refund}, true)
	w.pass(quota.Second) // rounds fail, and must leave it in memory
	eu.cut = false
	w.wantBilled(600)
}

func TestAStopRefundsNoCallThatCannotHaveFittedAtVersion9(t *testing.T) {
	stopAfterACallAtTheLimit(t, quota.ResilienceVersion)
}
