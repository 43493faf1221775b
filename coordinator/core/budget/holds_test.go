package budget

import (
	"slices"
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
		release.Purpose = usage.Adjustment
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

// Calls of 100 crash in eu and of 300 in us. Then eu is silent.
func TestAHoldWaitsOnlyForItsOwnRegion(t *testing.T) {
	for name, tc := range map[string]struct {
		enforcement          string
		reservedAt, silentAt quota.ClusterVersion
		held                 int
	}{
		"strict":                       {"strict", quota.NewestVersion, quota.NewestVersion, 100},
		"local-first":                  {"local_first", quota.NewestVersion, quota.NewestVersion, 0},
		"strict, from version 15":      {"strict", quota.DefaultsVersion, quota.NewestVersion, 400},
		"local-first, from version 15": {"local_first", quota.DefaultsVersion, quota.NewestVersion, 0},
		"local-first, at version 15":   {"local_first", quota.DefaultsVersion, quota.DefaultsVersion, 400},
	} {
		t.Run(name, func(t *testing.T) {
			document := limit(1000, "month", "algorithm: fixed_window, enforcement: "+tc.enforcement)
			w := newWorldAt(t, tc.reservedAt, 1, document, "eu", "us")
			w.pass(quota.Second)
			w.site("eu").holdFor(100, 3*quota.Second)
			w.site("us").holdFor(300, 3*quota.Second)
			w.pass(2 * quota.Second)
			w.upgradeTo(tc.silentAt)
			w.site("eu").cut = true
			w.pass(holdGrace + 3*quota.Second)
			w.wantHeld(tc.held, 0)
			w.wantHoldsToAwait(tc.held > 0, "eu")

			w.site("eu").cut = false
			w.pass(2 * quota.Second)
			w.wantHoldsToAwait(false, "eu")
			w.pass(backlogDelay + reportDelay)
			w.wantHeld(0, 0)
		})
	}
}

func (w *world) wantHoldsToAwait(isAwaited bool, region string) {
	w.t.Helper()
	var want []string
	if isAwaited {
		want = []string{region}
	}
	ofKey := w.planner.HoldsAwait(w.now-w.term, w.books, w.check(0, user("ann")).Key)
	ofAll := w.planner.AnyHoldsAwait(w.now-w.term, w.books)
	if !slices.Equal(ofKey, want) || !slices.Equal(ofAll, want) {
		w.t.Errorf("Ann's holds await %v, and all holds %v, want %v", ofKey, ofAll, want)
	}
}

func TestAStrictHoldDoesNotWaitForARegionThatHasSettledAll(t *testing.T) {
	w := newHoldWorld(t)
	settle := w.site("eu").holdFor(100, 5*quota.Second)
	w.site("us").holdFor(300, 5*quota.Second)
	w.pass(2 * quota.Second)
	settle(10)
	w.pass(2 * quota.Second)
	w.site("eu").cut = true
	w.pass(holdGrace + 3*quota.Second)
	w.wantHeld(0, 10)
}

func TestAHoldFromVersion15IsReleasedAfterTheUpgrade(t *testing.T) {
	w := newWorldAt(t, quota.DefaultsVersion, 1, limit(1000, "month", "algorithm: fixed_window"), "eu", "us")
	w.pass(quota.Second)
	settle := w.site("eu").holdFor(600, hour)
	w.pass(2 * quota.Second)
	key := w.check(0, user("ann")).Key
	if h := w.books.account(key).hint(&w.books.accountContext, key); h.Held != 0 {
		t.Errorf("agents of 0.13.0 get the hint %+v", h)
	}
	w.upgradeTo(quota.SettlementVersion)
	settle(30)
	w.pass(2 * quota.Second)
	w.wantHeld(0, 30)
}

func TestAReleaseByDescriptorsTakesTheHoldsOfItsRegionFirst(t *testing.T) {
	a := new(account)
	a.addHold("eu", 10, tokens(5))
	a.addHold("us", 20, tokens(5))
	a.releaseOldest("us", tokens(6))
	if want := []Hold{{From: 10, Until: 10, Tokens: tokens(4), Region: "eu"}}; !slices.Equal(a.holds, want) {
		t.Errorf("have %+v, want %+v", a.holds, want)
	}
}

// Shards whose holds wait stay due, and must not keep the others from their turn.
func TestEveryShardWithOverdueHoldsGetsItsTurn(t *testing.T) {
	b := NewBooks()
	for shard := range b.shards {
		b.shards[shard].firstExpiry = 1
		for range sweepAccounts / 32 {
			b.shards[shard].accounts.add(new(account))
		}
	}
	var all usage.Set
	for tick := range quota.Micros(usage.Shards) {
		due := b.shardsWithOverdueHolds(tick*TickEvery, hour)
		if due.Len() != 32 {
			t.Fatalf("a tick scans %d shards", due.Len())
		}
		all |= due
	}
	if all != usage.All {
		t.Errorf("only %d shards are scanned", all.Len())
	}
}

func TestOnlyFinalCostsCauseARefusal(t *testing.T) {
	w := newHoldWorld(t)
	us := w.site("us")
	wantRefusals := func(want int) {
		t.Helper()
		denied := w.check(300, user("ann"))
		denied.Notify = true
		if o, _ := us.await(denied, 4*quota.Second); o.Fits {
			t.Fatal("the request is admitted")
		}
		w.pass(3 * quota.Second)
		// The planner's choice can be outdated when it is applied, so the books must decide by themselves.
		w.books.refuse(denied.Entry(denied.Cost))
		w.post(Command{})
		have := 0
		for e := range w.books.Events().Since(0) {
			if e.Type() == CustomerRefused {
				have++
			}
		}
		if have != want {
			t.Errorf("have %d events, want %d", have, want)
		}
	}
	settle := us.holdFor(900, hour)
	wantRefusals(0)
	settle(900)
	wantRefusals(1)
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
	w.wantHeld(30, 30) // the restore counts as an absence, so the last period covers the cost, and this one holds it
}

func TestOverdueHoldsAreMergedWithoutLosingAny(t *testing.T) {
	a := new(account)
	for until := range quota.Micros(3 * keptHolds) {
		a.addHold("eu", 10+until, quota.Token)
	}
	a.addHold("eu", 12, -quota.Token)
	a.releaseOldest("eu", 2*quota.Token)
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
