package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// newHoldWorld returns a world of two regions, in which Ann has a strict limit of 1,000 a month.
func newHoldWorld(t *testing.T) *world {
	w := newWorld(t, 1, limit(1000, "month", "algorithm: fixed_window, notify_at: [50]"), "eu", "us")
	w.pass(quota.Second)
	return w
}

// holdFor reserves an estimate of Ann's, and returns the function that settles it.
func (s *site) holdFor(estimate int, lasts quota.Micros) (settle func(cost int)) {
	s.w.t.Helper()
	hold := s.w.check(estimate, user("ann"))
	hold.Until = hold.Made + lasts
	if o, _ := s.await(hold, 4*quota.Second); !o.Fits {
		s.w.t.Fatalf("the hold of %d is denied", estimate)
	}
	return func(cost int) {
		release := hold
		release.Cost = -hold.Cost
		release.Need = 0
		release.Settles = true
		final := release
		final.Cost = tokens(cost)
		final.Until = 0
		s.reporter.Take(s.w.t.Context(), s.w.now, []usage.Check{release, final})
	}
}

func (w *world) wantHeld(held, charged int) {
	w.t.Helper()
	w.reload()
	u := w.books.Usage(w.check(0, user("ann")).Key)
	if u.Held != tokens(held) || u.Period().Charged != tokens(charged) {
		w.t.Errorf("%v are held and %v charged, want %d and %d", u.Held, u.Period().Charged, held, charged)
	}
}

func (s *site) wantSpent(want int) {
	s.w.t.Helper()
	if have := s.spend(1e6, 512, user("ann")); have != want {
		s.w.t.Errorf("%s admits %d, want %d", s.name, have, want)
	}
}

func TestAHoldCountsAgainstTheLimitAndTheBalanceAndSpendsNeither(t *testing.T) {
	w := newHoldWorld(t)
	key := w.check(0, user("ann")).Key
	w.mustAmend(Change{Key: key, ID: "order", TopUp: tokens(300)})
	w.pass(quota.Second)
	settle := w.site("eu").holdFor(1200, hour)
	w.pass(2 * quota.Second)
	w.wantHeld(1200, 0)
	w.wantWarnings()
	if u := w.books.Usage(key); u.Left() != tokens(100) || u.Customer.Balance != tokens(300) {
		t.Errorf("%v are left, with a balance of %v", u.Left(), u.Customer.Balance)
	}

	settle(400)
	w.pass(2 * quota.Second)
	w.wantHeld(0, 400)
	w.site("us").wantSpent(900)
}

func TestTheHoldOfACrashedCallExpires(t *testing.T) {
	w := newHoldWorld(t)
	w.site("eu").holdFor(600, 3*quota.Second)
	w.pass(2 * quota.Second)
	w.site("us").wantSpent(400)
	w.pass(holdGrace + 2*quota.Second)
	w.wantHeld(0, 400)
	w.site("us").wantSpent(600)
}

func TestNoHoldExpiresWhileARegionMayHaveItsCost(t *testing.T) {
	for name, setFault := range map[string]func(*site, bool){
		"a partition":    func(s *site, isOn bool) { s.cut = isOn },
		"a store outage": func(s *site, isOn bool) { s.storeDown = isOn },
	} {
		t.Run(name, func(t *testing.T) {
			w := newHoldWorld(t)
			eu := w.site("eu")
			settle := eu.holdFor(600, 3*quota.Second)
			w.pass(2 * quota.Second)
			settle(550)
			setFault(eu, true)
			w.pass(holdGrace + 3*quota.Second)
			w.elect()
			w.pass(holdGrace + quota.Second)
			w.wantHeld(600, 0)

			setFault(eu, false)
			w.pass(3 * quota.Second)
			w.wantHeld(0, 550)
			w.site("us").wantSpent(450)
		})
	}
}

func TestAHoldOutlastsItsPeriodAndABackup(t *testing.T) {
	w := newHoldWorld(t)
	settle := w.site("eu").holdFor(600, hour)
	w.pass(2 * quota.Second)
	w.mustAmend(Change{Key: w.check(0, user("ann")).Key, Renewal: "invoice"})
	w.restore(w.backup())
	w.pass(3 * quota.Second)
	w.wantHeld(600, 0)
	settle(30)
	w.pass(2 * quota.Second)
	w.wantHeld(0, 30)
}

func TestOverdueHoldsAreMergedWithoutLosingAny(t *testing.T) {
	a := new(account)
	for until := range quota.Micros(3 * keptHolds) {
		a.addHold(10+until, quota.Token)
	}
	a.addHold(12, -quota.Token)
	a.releaseOldest(2 * quota.Token)
	if held := a.heldAt(nil); len(a.holds) != keptHolds || held != tokens(3*keptHolds-3) {
		t.Errorf("have %v in %d sums", held, len(a.holds))
	}
}

func TestACallKeepsTheLimitThatHasAdmittedIt(t *testing.T) {
	w := newHoldWorld(t)
	settle := w.site("eu").holdFor(600, hour)
	w.pass(2 * quota.Second)
	w.edit(limit(10, "month", "algorithm: fixed_window"))
	w.pass(2 * quota.Second)
	settle(500)
	w.pass(2 * quota.Second)
	if p := w.books.Usage(w.check(0, user("ann")).Key).Period(); p.Included != tokens(500) {
		t.Errorf("have %+v", p)
	}
}

func TestAnUndoneReleaseLeavesTheHoldsOfOtherCalls(t *testing.T) {
	w := newHoldWorld(t)
	w.site("eu").holdFor(100, hour)
	w.site("eu").holdFor(300, hour)
	w.pass(2 * quota.Second)
	for _, net := range []int{-100, -100, 100} {
		w.bookEntry(usage.Entry{
			Key: w.check(0, user("ann")).Key, Net: tokens(net), Made: w.books.Now(), Until: usage.OldestHolds,
		})
	}
	if holds := w.books.account(w.check(0, user("ann")).Key).holds; len(holds) != 1 || holds[0].Tokens != tokens(300) {
		t.Errorf("have %+v", holds)
	}
}
